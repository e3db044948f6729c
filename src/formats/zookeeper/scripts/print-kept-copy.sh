# Prints, as a tar, the copy that hot-copy.sh has left in a folder.
: "${folder?}"
set -eu
tar -C "$folder" --no-recursion -cf - -T "$folder/names" || [ $? -eq 1 ]

# Prints, as a tar, the copy that hot-copy.sh has left in a folder.
: "${folder?}"
set -eu
# shellcheck disable=SC2046 # One or both of these names.
set -- "$folder" $(cd "$folder" && ls -d ./replicated_log ./overlay_replicated_log 2>/dev/null || :)
tar -cf - -C "$@" || [ $? -eq 1 ]

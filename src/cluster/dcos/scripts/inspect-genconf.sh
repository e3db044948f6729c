# Prints whether the folder is a genconf folder, and the size of its subfolder serve in bytes.
: "${folder?}"
[ -f "$folder/config.yaml" ] && echo genconf=yes || echo genconf=no
[ -d "$folder/serve" ] && echo "serve=$(du -s -B1 "$folder/serve" | cut -f1)" || echo serve=0

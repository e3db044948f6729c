# Removes group and other write permission from genconf/serve, level by level from the top. Once a folder is protected
# nobody can replace its entries, so an entry can't change between its check and its chmod.
: "${genconf?}"
. ./served-files.sh
refuseWritable "$genconf"
depth=0
# shellcheck disable=SC2086 # The options and tests are several words.
while :; do
  level="-mindepth $depth -maxdepth $depth"
  found=$(find "$serve" $level -print -quit) || exit
  [ -n "$found" ] || break
  refuseUnprotectable $level
  find "$serve" $level $writable -exec chmod go-w {} + || exit
  depth=$((depth + 1))
done

# Cuts the file to the length $from, and appends stdin, after which it must have the length $to.
: "${path?}" "${from?}" "${to?}"
set -eu
umask 077
touch "$path"
truncate -s "$from" "$path"
cat >>"$path"
size=$(stat -c %s "$path")
[ "$size" -eq "$to" ] || { echo "$path has $size bytes, wanted $to" >&2; exit 1; }

# Replaces a file atomically with stdin. It compares the size, because to dd a dropped connection looks like the end
# of the file. On EL7, sync FOLDER syncs everything, which is fine too.
: "${folder?}" "${name?}" "${mode?}" "${bytes?}"
set -eu
umask 077
temporary="$folder/.$name.$$.dcosctl"
trap 'rm -f "$temporary"' EXIT
trap '' PIPE HUP
dd of="$temporary" bs=65536 conv=fsync status=none
size=$(wc -c <"$temporary")
[ "$size" -eq "$bytes" ] || { echo "only $size of $bytes bytes arrived" >&2; exit 1; }
chmod "$mode" "$temporary"
mv -f "$temporary" "$folder/$name"
sync "$folder"

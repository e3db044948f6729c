# Prints a tar of the files in the arguments, and of those of the unit, unless that is empty. Missing files are skipped,
# and those that can't be read are listed in ./dcosctl-unreadable. tar exits with 1 if a file changed while it was read.
: "${unit?}"
set -uf +e # A unit that systemd does not know has no files.
# shellcheck disable=SC2046 # systemd prints a list of paths.
[ -z "$unit" ] || set -- "$@" "/etc/default/${unit%.service}" "/etc/sysconfig/${unit%.service}" \
  $(for key in FragmentPath DropInPaths; do systemctl show -p $key "$unit" 2>/dev/null | cut -d = -f 2-; done)
# A folder that can't be entered may hide a file.
mayExist() {
  [ ! -f "$1" ] || return 0
  path=$1
  until [ -e "${path:-/}" ] || [ "$path" = "${path%/*}" ]; do path=${path%/*}; done
  [ -d "$path" ] && [ ! -x "$path" ]
}
unreadable=''
for file; do
  shift
  if [ -f "$file" ] && [ -r "$file" ]; then set -- "$@" ".$file"
  elif mayExist "$file"; then unreadable="$unreadable$file
"; fi
done
if [ -n "$unreadable" ]; then
  folder=$(mktemp -d) || exit 2
  trap 'rm -rf -- "$folder"' EXIT
  trap 'exit 143' HUP INT TERM PIPE
  printf %s "$unreadable" | tee "$folder/dcosctl-unreadable" >&2
  set -- "$@" -C "$folder" ./dcosctl-unreadable
fi
tar -C / -h --hard-dereference -cf - "$@" || [ $? -eq 1 ]

# Prints a tar of the files in the arguments, and of those of the unit, unless that is empty. Missing files are skipped.
# tar exits with 1 if a file changed while it was read.
: "${unit?}"
set -uf
# shellcheck disable=SC2046 # systemd prints a list of paths.
[ -z "$unit" ] || set -- "$@" "/etc/default/${unit%.service}" "/etc/sysconfig/${unit%.service}" \
  $(for key in FragmentPath DropInPaths; do systemctl show -p $key "$unit" 2>/dev/null | cut -d = -f 2-; done)
for file; do
  shift
  if [ -f "$file" ] && [ -r "$file" ]; then set -- "$@" ".$file"; fi
done
tar -C / -h --hard-dereference -cf - "$@" || [ $? -eq 1 ]

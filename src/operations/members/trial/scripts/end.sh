# Stops a trial, and removes its folder.
: "${dir?}" "${unit?}"
systemctl stop "$unit.service" 2>/dev/null
systemctl reset-failed "$unit.service" 2>/dev/null
rm -rf --one-file-system -- "$dir"

# Stops a server for good. Without its myid it can't start, whatever enables its unit again. It also takes the variables
# of server.sh.
: "${dataDir?}" "${user?}"
. ../../scripts/server.sh
. ../../../../base/shell/switch-user.sh
asOwner "$unit" "$dataDir" "$user"
[ ! -e "$dataDir/myid" ] || $as mv -f "$dataDir/myid" "$dataDir/myid.removed" || exit
if systemctl cat "$unit" >/dev/null 2>&1 || findServer "$config"; then
  must systemctl disable "$unit" || exit
  stopServer
  trap - EXIT
fi
sync

# Stops a server for good. Without its myid it can't start, whatever enables its unit again. It also takes the variables
# of its libraries.
: "${dataDir?}"
. ../../scripts/server.sh
. ../../scripts/user-files.sh
findMyid "$dataDir"
setAside "$myidFile" "$myidFile.removed"
if systemctl cat "$unit" >/dev/null 2>&1 || findServer "$config"; then
  must systemctl disable "$unit" || exit
  stopServer
  trap - EXIT
fi
sync

# Gives a server a list and an id, and restarts it unless $onlyWrites. The scripts edit zoo.cfg and its dynamic file.
# $newFile is a dynamic file to write with $newText. All but $editScript may be empty.
# It also takes the variables of its libraries.
: "${dataDir?}" "${myid?}" "${editScript?}" "${editDynamicScript?}" "${newFile?}" "${newText?}" "${enablesUnit?}" "${onlyWrites?}" "${isNew?}"
. ../../scripts/server.sh
. ../../scripts/user-files.sh
if [ -n "$newFile" ]; then
  asWriterOf "$newFile"
  writeFile "$newFile" "$newText"
fi
# Between these two writes, a server's list lacks its id, or it is standalone. So it can't join with a wrong role.
findMyid "$dataDir"
[ "$($as cat "$myidFile" 2>/dev/null)" = "$myid" ] || writeFile "$myidFile" "$myid"
/bin/sh -c "$editScript" && /bin/sh -c "$editDynamicScript" || exit
! $onlyWrites || exit 0
! $enablesUnit || must systemctl enable "$unit" || exit
stopServer
$isNew || { startServer; exit; }
# A copied start script may write its model's id, and not every host can have a trial.
trap - EXIT
(startServer)
code=$? found=$($as cat "$myidFile" 2>/dev/null)
[ "$found" != "$myid" ] || exit $code
systemctl disable "$unit"
stopServer
trap - EXIT
echo "its start has changed myid from $myid to $found, so it is stopped. Correct the script or the variable that writes myid"
exit 1

# Prints a member's time, free disk space, snapshots and folder problems. $user runs the server.
: "${user?}" "${dataDir?}" "${dataLogDir?}"
. ../../../base/shell/switch-user.sh
echo "time $(($(date +%s%N) / 1000000))"
for folder in "$dataDir" "$dataLogDir"; do timeout 5 df -Pk "$folder" | awk 'NR == 2 { print "disk", $2, $4, $6 }'; done
find "$dataDir/version-2/" -maxdepth 1 -name 'snapshot.*' -printf '%T@ %s\n' 2>/dev/null | sort -n | awk '{ size = $2 } END { print "snapshots", NR, NR ? size : 0 }'
for folder in "$dataDir" "$dataLogDir"; do
  [ -d "$folder" ] || echo "bad $folder is missing; create it:  install -d -o ${user%:*} $folder"
  [ ! -e "$folder/version-2" ] || [ "$(stat -Lc %d "$folder/version-2")" = "$(stat -Lc %d "$folder")" ] ||
    echo "bad $folder/version-2 is on another disk than $folder; link or mount $folder instead"
done
[ "$dataDir" = "$dataLogDir" ] || [ ! "$dataDir" -ef "$dataLogDir" ] ||
  echo "bad $dataLogDir is $dataDir; remove dataLogDir from zoo.cfg and the cluster file"
[ "$user" != root ] || { [ "$me" = 0 ] && (asOwner '' "$dataDir" root "$dataLogDir" or-writer) 2>/dev/null; } ||
  foreign "$dataDir" "$dataDir"/*/ "$dataDir"/*/*/ "$dataLogDir" "$dataLogDir"/*/ |
  sed 's,/\.$,,; s,.*,bad root runs ZooKeeper and others can write to &; give it and the data to root alone,'
! grep -rqsE '^[^#]*(zkCleanup|PurgeTxnLog)' /etc/cron* /var/spool/cron || echo cron

# Prints the free KiB for ZooKeeper's snapshots or its logs, whichever is less.
set -eu
. ../../../../formats/zookeeper/scripts/data-files.sh
setDataFolders
df -Pk "$snapshots" "$logs" | awk 'NR > 1 { print $4 }' | sort -n | head -n 1

# Prints the name of each snapshot and log. Run it as their owner.
: "${root?}"
export LC_ALL=C
. ../../../../formats/zookeeper/scripts/data-files.sh
setDataFolders
ls "$snapshots/." "$logs/." >/dev/null || exit
{ named "$snapshots" snapshot; named "$logs" log; } | cut -d' ' -f2

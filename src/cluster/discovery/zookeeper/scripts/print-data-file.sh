# Prints the snapshot or log with the name $1, a log without most of its padding. Run it as the file's owner.
: "${root?}"
export LC_ALL=C
. ../../../../formats/zookeeper/scripts/data-files.sh
setDataFolders
case $1 in
  log.*) [ -f "$logs/$1" ] && exec head -c "$(data_end "$logs/$1")" "$logs/$1" ;;
  *) [ -f "$snapshots/$1" ] && exec cat "$snapshots/$1" ;;
esac
echo "$1 is gone" >&2
exit 1

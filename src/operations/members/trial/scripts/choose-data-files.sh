# Library: chooses what a trial copies.
. ../../../../formats/zookeeper/scripts/data-files.sh

# chooseDataFiles DATADIR DATALOGDIR: prints the files that a start may read: the three newest snapshots, the logs from
# the oldest of them on, and all small files.
chooseDataFiles() (
  snapshots=$1/version-2 logs=$2/version-2 IFS=' '
  find "$snapshots/" "$logs/" -maxdepth 1 -type f ! -name 'snapshot.*' ! -name 'log.*' -size -1024k | sort -u
  from=
  for pair in $(named "$snapshots" snapshot | tail -n 3 | tr ' \n' '/ '); do
    echo "$snapshots/${pair#*/}"
    from=${from:-${pair%/*}}
  done
  named "$logs" log | tac | while read -r zxid name; do
    echo "$logs/$name"
    [ $((0x$zxid)) -gt $((0x${from:-0})) ] || break
  done | tac
)

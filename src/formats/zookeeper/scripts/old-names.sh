# Library: names the files in $snapshots and $logs that a snapshot and the later ones don't need.
. ./data-files.sh

# listOlderThan DIGITS: takes that snapshot's zxid. Prints older snapshots, then older logs. Delete them in this order: a
# snapshot without its logs would hide that changes are missing.
listOlderThan() {
  named "${snapshots?}" snapshot | while read -r digits name; do
    [ $((0x$digits)) -lt $((0x$1)) ] || break
    echo "$name"
  done

  # Needed are the last log that starts at or before the snapshot, and all later ones, as for ZooKeeper's PurgeTxnLog.
  last=
  named "${logs?}" log | while read -r digits name; do
    [ $((0x$digits)) -le $((0x$1)) ] || break
    [ -z "$last" ] || echo "$last"
    last=$name
  done
}

# folderOf NAME: sets $folder to where a file of that name is.
# shellcheck disable=SC2034 # The caller reads it.
folderOf() { case $1 in log.*) folder=$logs ;; *) folder=$snapshots ;; esac; }

# Prints a tar with the newest complete snapshot, the epochs and the logs they need, without myid. Run it as the owner
# of the files. Exit 3: files kept changing. Exit 5: neither a complete snapshot nor all logs.
#
# The copy is exact: the snapshot is complete before the logs are linked, and a server logs a transaction before it
# applies it. With $waitsForProof, the script says when it has linked the snapshot, and waits for a line. The zxid that
# the member reports meanwhile must be in the logs.
#
# ZooKeeper 3.4 writes its first snapshot after 50,000 to 100,000 transactions. Until then all of them are in its logs,
# and the copy begins with $emptySnapshot, the snapshot.0 of a new server in base64.
#
# With $keepIn, a folder on the same disk, and without a $logRoot, the copy is left there. Logs are real copies then,
# because servers may change their last log in place (FileTxnLog.java truncate, append).
# shellcheck disable=SC2046,SC2086 # Lists of file names, and the output of stat and df, are split into words.
: "${root?}" "${emptySnapshot?}"
set -eu
umask 077
export LC_ALL=C
. ./data-files.sh
setDataFolders

warn() { echo "dcosctl-hot-copy: $*" >&2; }

[ -d "${keptLogs:-/}" ] || { warn "there is no $keptLogs"; exit 3; }

# Identifies a process by boot and start time, since its id can be used again.
identity() {
  stat=$(cat "/proc/$1/stat" 2>/dev/null) || return 0
  set -- ${stat##*) }
  echo "$(cat /proc/sys/kernel/random/boot_id) ${20}"
}

for old in "$root"/.dcosctl-hot-copy.* "$logRoot"/.dcosctl-hot-copy.*; do
  [ -d "$old" ] || continue
  now=$(identity "${old##*.}")
  if [ -n "$now" ] && [ "$(cat "$old/owner" 2>/dev/null || echo "$now")" = "$now" ]; then continue; fi
  warn "removing what a killed copy left: $old"
  rm -rf -- "$old" || warn "it can't be removed whole: that takes root"
done

stage=$root/.dcosctl-hot-copy.$$
# Links don't reach another disk.
logStage=$logRoot/.dcosctl-hot-copy.$$
trap 'rm -rf -- "$stage" "$logStage"' EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 141' PIPE
trap 'exit 143' TERM
mkdir -m 700 "$stage"
[ -d "$logStage" ] || mkdir -m 700 "$logStage"
for folder in "$stage" "$logStage"; do identity $$ > "$folder/owner"; done

folders() {
  rm -rf -- "$stage/zookeeper" "$logStage/zookeeper"
  mkdir -p "$stage/zookeeper/snapshot/version-2" "$logStage/zookeeper/transactions/version-2"
}

# Files of others can't be linked where fs.protected_hardlinks is set.
link() { ln "$1" "$2" 2>/dev/null || cp -p "$1" "$2"; }

like() {
  chmod --reference="$1" "$2"
  touch -r "$1" "$2"
}

# True if the folder can be read, or is known to be gone. One that can't be read may well have all files.
isSeen() { if [ -e "$1" ]; then ls "$1/."; else ls "${1%/*}/."; fi > /dev/null 2>&1; }

# The first transaction is 1 on a single server, and 100000001 in an ensemble. After early elections it has a later
# epoch, but so it seems if a log was lost: who sets anyEpoch has to tell them apart.
link_snapshot() {
  newest=$(newestComplete)
  empty=
  if [ -n "$newest" ]; then
    link "$snapshots/$newest" "$stage/zookeeper/snapshot/version-2/$newest"
    return
  fi
  case $(named "$logs" log | head -n 1)${anyEpoch:+ any} in
    '1 '* | '100000001 '* | *00000001' any') newest=snapshot.0 empty=empty ;;
    *)
      warn "no complete snapshot in $snapshots, and no log in $logs that begins with the first transaction"
      if isSeen "$snapshots" && isSeen "$logs"; then lacksFirst=5; fi
      return 1
      ;;
  esac
  echo "$emptySnapshot" | base64 -d > "$stage/zookeeper/snapshot/version-2/$newest"
}

# The last log named at most one above the snapshot, and all later ones.
link_logs() {
  digits=${newest#*.}
  digits=${digits%.gz}
  behind=$((0x${digits%.snappy} + 1))
  needed=
  named "$logs" log > "$stage/logs"
  # A newest log without a whole header, as a full disk leaves it, holds no transaction, and no server starts on it.
  last=$(tail -n 1 "$stage/logs")
  [ -z "$last" ] || [ "$(stat -Lc %s "$logs/${last#* }")" -ge 16 ] || sed -i '$d' "$stage/logs"
  while read -r digits name; do
    if [ $((0x$digits)) -le "$behind" ]; then needed=$name; else needed="$needed $name"; fi
  done < "$stage/logs"
  for name in $needed; do
    to=$logStage/zookeeper/transactions/version-2/$name
    [ -e "$to" ] || link "$logs/$name" "$to" || return 1
  done
}

# Copies a log without its padding, if the disk has room for that.
strip() {
  end=$(data_end "$1")
  [ "$end" -lt "$(stat -c %s "$1")" ] || return 0
  set -- "$1" $(df -Pk "$logRoot" | tail -n 1)
  [ $((end / 1024 + 262144)) -lt "$5" ] ||
    { warn "little room on the disk: shipping ${1##*/} with its padding"; return 0; }
  head -c "$end" "$1" > "$logStage/data"
  like "$1" "$logStage/data"
  mv -f "$logStage/data" "$1"
}

tries=5
until folders && link_snapshot; do
  tries=$((tries - 1))
  [ "$tries" -gt 0 ] || { warn "gave up: found no files to begin with in $root"; exit "${lacksFirst:-3}"; }
done

if [ -n "${waitsForProof-}" ]; then
  echo "dcosctl-hot-copy: linked $newest" >&2
  read -r _ || { warn "nobody answered"; exit 4; }
fi

tries=5
until link_logs; do
  tries=$((tries - 1))
  [ "$tries" -gt 0 ] || { warn "gave up: logs kept vanishing from $logs"; exit 3; }
done

# A follower that got a whole snapshot from its leader lacks the transactions before it in its logs.
if [ -n "$empty" ] && [ -n "$(newestComplete)" ]; then
  warn "ZooKeeper has just completed its first snapshot: copy it again"
  exit 3
fi

epochs=
for name in acceptedEpoch currentEpoch; do
  [ -e "$snapshots/$name" ] || continue
  link "$snapshots/$name" "$stage/zookeeper/snapshot/version-2/$name"
  epochs="$epochs ./zookeeper/snapshot/version-2/$name"
done

shipped=
for name in $needed; do
  strip "$logStage/zookeeper/transactions/version-2/$name"
  shipped="$shipped ./zookeeper/transactions/version-2/$name"
done
like "$snapshots" "$stage/zookeeper/snapshot/version-2"
like "${snapshots%/*}" "$stage/zookeeper/snapshot"
like "$logs" "$logStage/zookeeper/transactions/version-2"
like "${logs%/*}" "$logStage/zookeeper/transactions"
like "$root" "$stage/zookeeper"

set -- ./zookeeper ./zookeeper/snapshot ./zookeeper/snapshot/version-2 "./zookeeper/snapshot/version-2/$newest" $epochs
ofLogs="./zookeeper/transactions ./zookeeper/transactions/version-2 $shipped"
if [ -n "${keepIn-}" ]; then
  for file in $shipped; do
    [ "$(stat -c %h "$stage/$file")" -eq 1 ] ||
      { cp -p "$stage/$file" "$stage/data" && mv -f "$stage/data" "$stage/$file"; }
  done
  printf '%s\n' "$@" $ofLogs > "$stage/names"
  rm -rf -- "$keepIn"
  mv -T "$stage" "$keepIn"
  exit
fi

# 1: a file changed while it was read: the last log grows, and a purge changes link counts.
# The reader verifies everything.
tar -C "$stage" --no-recursion -cf - "$@" -C "$logStage" $ofLogs || [ $? -eq 1 ]

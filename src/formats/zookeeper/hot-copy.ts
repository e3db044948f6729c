// Scripts that copy a running ZooKeeper's files on its node (POSIX sh, tools of EL7).
import { buildEmptySnapshot } from './write-snapshot.ts'

/** A template tag for shell scripts. Write `$\{` for the shell's own `${`. */
export const shellTemplate = (text: TemplateStringsArray, ...values: readonly string[]): string =>
  String.raw(text, ...values).replaceAll('$\\{', '$' + '{')

/** The prefix of the staging folders next to the data. Their names end with the script's process id. */
export const STAGING_PREFIX = '.dcosctl-hot-copy.'

/** Printed on stderr, with the snapshot's name, before the script waits for a line on stdin. */
export const SNAPSHOT_LINKED_MARKER = 'dcosctl-hot-copy: linked'

/**
 * Sets the data folders from ROOT (`$1`). Unless `dataDir` and `dataLogDir` are set, the layout below ROOT is that of a
 * backup.
 */
export const setDataFolderVariablesScript = shellTemplate`root=$1
snapshots=$\{dataDir:-$root/snapshot}/version-2
logs=$\{dataLogDir:-$root/transactions}/version-2
logRoot=$\{logRoot:-$root}
`

export const listDataFilesScript = shellTemplate`# "zxid name" of the files named so, oldest first. Names are hex without padding: the shorter one is the lesser.
named() {
  for file in "$1/$2".*; do
    [ -f "$file" ] || continue
    name=$\{file##*/}
    digits=$\{name#*.}
    [ "$2" = log ] || { digits=$\{digits%.gz}; digits=$\{digits%.snappy}; }
    case $digits in '' | *[!0-9a-f]*) continue ;; esac
    echo "$\{#digits} $digits $name"
  done | sort -k1,1n -k2,2 | cut -d' ' -f2-
}
`

export const isSnapshotCompleteScript = shellTemplate`# A snapshot is written straight to its name; its last five bytes are a length of 1 and "/".
complete() {
  case $1 in
    *.snappy) return 0 ;;
    *.gz) end=$(gzip -dc < "$1" 2>/dev/null | tail -c 5 | od -An -tx1 | tr -d ' \n') ;;
    *) end=$(tail -c 5 "$1" | od -An -tx1 | tr -d ' \n') ;;
  esac
  [ "$end" = 000000012f ]
}
`

const findDataEndScript = shellTemplate`# How many bytes of a log to ship: all that are not padding, and some padding, which shows that nothing was cut off.
# Looked for from the end, in ever smaller blocks; a sparse file's holes cost no disk.
data_end() {
  size=$(stat -c %s "$1")
  end=$size
  for block in 4194304 262144 16384; do
    while [ "$end" -gt 0 ]; do
      at=$(((end - 1) / block))
      [ "$(dd if="$1" bs="$block" skip="$at" count=1 2>/dev/null | tr -d '\000' | wc -c)" -eq 0 ] || break
      end=$((at * block))
    done
  done
  end=$((end + 4096))
  if [ "$end" -lt "$size" ]; then echo "$end"; else echo "$size"; fi
}
`

/**
 * `sh -c SCRIPT member ROOT` describes a stopped member: its epochs, its newest snapshot, and its
 * logs, oldest first.
 */
export const listEpochsAndDataFilesScript = shellTemplate`set -eu
LC_ALL=C
export LC_ALL
${setDataFolderVariablesScript}${listDataFilesScript}
for name in acceptedEpoch currentEpoch; do
  [ ! -e "$snapshots/$name" ] || echo "$name $(cat "$snapshots/$name")"
done
named "$snapshots" snapshot | sed 's/^[^ ]* /snapshot /'
named "$logs" log | sed 's/^[^ ]* /log /'
echo end
`

/** `sh -c SCRIPT log ROOT NAME` prints that log without most of its padding. */
export const printLogWithoutPaddingScript = shellTemplate`set -eu
LC_ALL=C
export LC_ALL
${setDataFolderVariablesScript}${findDataEndScript}
head -c "$(data_end "$logs/$2")" "$logs/$2"
`

/**
 * `sh -c SCRIPT hot-copy ROOT [ask | keep FOLDER]`, run as the owner of the files, prints a tar with
 * the newest complete snapshot, the epochs and the logs they need, without myid.
 *
 * The copy is exact: the snapshot is complete before the logs are linked, and a server logs a
 * transaction before it applies it. `ask` proves this: the script prints `SNAPSHOT_LINKED_MARKER` and
 * waits for a line. The zxid that the member reports meanwhile (`srvr`) must be in the logs.
 *
 * ZooKeeper 3.4 writes its first snapshot after 50,000 to 100,000 transactions. Until then all of them
 * are in its logs, and the copy begins with the empty `snapshot.0` of a new server.
 *
 * `keep`, without a `logRoot`, leaves the copy in FOLDER on the same disk, for `streamSavedZookeeperCopyScript`. Logs are real copies
 * there, because servers may change their last log in place (FileTxnLog.java truncate, append).
 *
 * Exit 3: neither a complete snapshot nor all logs, or files kept changing; try another member.
 */
export const zookeeperCopyScript = shellTemplate`set -eu
umask 077
LC_ALL=C
export LC_ALL
${setDataFolderVariablesScript}ask=$\{2-}
keep=$\{3-}

say() { echo "dcosctl-hot-copy: $*" >&2; }

# Identifies a process by boot and start time, since its id can be used again.
identity() {
  stat=$(cat "/proc/$1/stat" 2>/dev/null) || return 0
  set -- $\{stat##*) }
  echo "$(cat /proc/sys/kernel/random/boot_id) $\{20}"
}

for old in "$root"/${STAGING_PREFIX}* "$logRoot"/${STAGING_PREFIX}*; do
  [ -d "$old" ] || continue
  now=$(identity "$\{old##*.}")
  if [ -n "$now" ] && [ "$(cat "$old/owner" 2>/dev/null || echo "$now")" = "$now" ]; then continue; fi
  say "removing what a killed copy left: $old"
  rm -rf -- "$old" || say "it can't be removed whole: that takes root"
done

stage=$root/${STAGING_PREFIX}$$
# Links don't reach another disk.
logStage=$logRoot/${STAGING_PREFIX}$$
trap 'rm -rf -- "$stage" "$logStage"' EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 141' PIPE
trap 'exit 143' TERM
mkdir -m 700 "$stage"
[ -d "$logStage" ] || mkdir -m 700 "$logStage"
for folder in "$stage" "$logStage"; do identity $$ > "$folder/owner"; done

${listDataFilesScript}
${isSnapshotCompleteScript}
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

newest_complete() {
  for name in $(named "$snapshots" snapshot | cut -d' ' -f2 | tac); do
    if complete "$snapshots/$name"; then echo "$name" && break; fi
  done
}

# The first transaction is 1 on a single server, and 100000001 in an ensemble. After early elections it has a later
# epoch, but so it seems if a log was lost: who sets anyEpoch has to tell them apart.
link_snapshot() {
  newest=$(newest_complete)
  empty=
  if [ -n "$newest" ]; then
    link "$snapshots/$newest" "$stage/zookeeper/snapshot/version-2/$newest"
    return
  fi
  case $(named "$logs" log | head -n 1)$\{anyEpoch:+ any} in
    '1 '* | '100000001 '* | *00000001' any') newest=snapshot.0 empty=empty ;;
    *) say "no complete snapshot in $snapshots, and no log in $logs that begins with the first transaction"; return 1 ;;
  esac
  echo ${buildEmptySnapshot().toString('base64')} | base64 -d > "$stage/zookeeper/snapshot/version-2/$newest"
}

# The last log named at most one above the snapshot, and all later ones.
link_logs() {
  digits=$\{newest#*.}
  digits=$\{digits%.gz}
  behind=$((0x$\{digits%.snappy} + 1))
  needed=
  named "$logs" log > "$stage/logs"
  while read -r digits name; do
    if [ $((0x$digits)) -le "$behind" ]; then needed=$name; else needed="$needed $name"; fi
  done < "$stage/logs"
  for name in $needed; do
    to=$logStage/zookeeper/transactions/version-2/$name
    [ -e "$to" ] || link "$logs/$name" "$to" || return 1
  done
}

${findDataEndScript}
# Copies a log without its padding, if the disk has room for that.
strip() {
  end=$(data_end "$1")
  [ "$end" -lt "$(stat -c %s "$1")" ] || return 0
  set -- "$1" $(df -Pk "$logRoot" | tail -n 1)
  [ $((end / 1024 + 262144)) -lt "$5" ] || { say "little room on the disk: shipping $\{1##*/} with its padding"; return 0; }
  head -c "$end" "$1" > "$logStage/data"
  like "$1" "$logStage/data"
  mv -f "$logStage/data" "$1"
}

tries=5
until folders && link_snapshot; do
  tries=$((tries - 1))
  [ "$tries" -gt 0 ] || { say "gave up: found no files to begin with in $root"; exit 3; }
done

if [ "$ask" = ask ]; then
  echo "${SNAPSHOT_LINKED_MARKER} $newest" >&2
  read -r _ || { say "nobody answered"; exit 4; }
fi

tries=5
until link_logs; do
  tries=$((tries - 1))
  [ "$tries" -gt 0 ] || { say "gave up: logs kept vanishing from $logs"; exit 3; }
done

# A follower that got a whole snapshot from its leader lacks the transactions before it in its logs.
if [ -n "$empty" ] && [ -n "$(newest_complete)" ]; then
  say "ZooKeeper has just completed its first snapshot: copy it again"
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
like "$\{snapshots%/*}" "$stage/zookeeper/snapshot"
like "$logs" "$logStage/zookeeper/transactions/version-2"
like "$\{logs%/*}" "$logStage/zookeeper/transactions"
like "$root" "$stage/zookeeper"

set -- ./zookeeper ./zookeeper/snapshot ./zookeeper/snapshot/version-2 "./zookeeper/snapshot/version-2/$newest" $epochs
ofLogs="./zookeeper/transactions ./zookeeper/transactions/version-2 $shipped"
if [ "$ask" = keep ]; then
  for file in $shipped; do
    [ "$(stat -c %h "$stage/$file")" -eq 1 ] || { cp -p "$stage/$file" "$stage/data" && mv -f "$stage/data" "$stage/$file"; }
  done
  printf '%s\n' "$@" $ofLogs > "$stage/names"
  rm -rf -- "$keep"
  mv -T "$stage" "$keep"
  exit
fi

# 1: a file changed while it was read: the last log grows, and a purge changes link counts.
# The reader verifies everything.
tar -C "$stage" --no-recursion -cf - "$@" -C "$logStage" $ofLogs || [ $? -eq 1 ]
`

/**
 * `sh -c SCRIPT kept FOLDER` prints, as a tar, the copy of ZooKeeper's files that `zookeeperCopyScript` saved in
 * FOLDER.
 */
export const streamSavedZookeeperCopyScript = shellTemplate`set -eu
tar -C "$1" --no-recursion -cf - -T "$1/names" || [ $? -eq 1 ]
`

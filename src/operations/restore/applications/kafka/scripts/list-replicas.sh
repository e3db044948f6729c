#!/bin/sh
# Lists the replicas of a stopped Kafka broker, for dcosctl restore
# --kafka-replicas. Changes nothing. Arguments: the folders of its log.dirs.
#
# Kafka's checkpoints of offsets lag after a kill, so it finds the end of each
# log in the headers of the last batches (apache/kafka DefaultRecordBatch.java,
# OffsetIndex.java, LeaderEpochCheckpointFile.java).
set -eu
export LC_ALL=C
fail() { echo "$*" >&2; exit 1; }
[ -n "$*" ] || fail "Name the folders of the broker's log.dirs."

# Prints the position of the last batch that the segment's index names.
last_indexed() {
  od -An -tu1 "$1.index" 2>/dev/null | awk -v size="$2" '
    { for (i = 5; i + 3 <= NF; i += 8) {
        at = (($i * 256 + $(i+1)) * 256 + $(i+2)) * 256 + $(i+3)
        if (at < size && at > last) last = at } }
    END { printf "%.0f", last }'
}

# Prints the offset after the last whole batch from position $3 on, if any.
end_offset() {
  od -An -v -tu1 -j "$3" "$1.log" | awk -v left=$(($2 - $3)) '
    function number(from, bytes,  n) {
      for (n = 0; bytes-- > 0; from++) n = n * 256 + head[from]
      return n }
    seen + NF <= start { seen += NF; next }
    { for (i = 1; i <= NF; i++) {
        at = seen++ - start
        if (at < 0) continue
        head[at] = $i
        if (at != 26 && (at != 16 || $i == 2)) continue
        bytes = 12 + number(8, 4)
        if (head[16] > 2 || bytes <= at || start + bytes > left) {
          torn = 1; exit }
        end = number(0, 8) + (at == 26 ? number(23, 4) : 0) + 1
        start += bytes } }
    END { if (!torn && seen != left) exit 1; if (end) printf "%.0f", end }'
}

list_replica() {
  [ -r "$1" ] && [ -x "$1" ] || fail "$PWD/$1 can't be read."
  segment='' end=0 epoch=-1 id=-
  for log in "./$1"/[0-9]*.log; do [ ! -e "$log" ] || segment=${log%.log}; done
  if [ -n "$segment" ]; then
    size=$(wc -c <"$segment.log")
    end=$(end_offset "$segment" "$size" "$(last_indexed "$segment" "$size")")
    [ -n "$end" ] || end=$(end_offset "$segment" "$size" 0)
    [ -n "$end" ] || end=$(echo "$segment" | sed 's|.*/0*\(.\)|\1|')
  fi
  if [ -e "$1/leader-epoch-checkpoint" ]; then
    while read -r number start; do
      [ -z "$start" ] || [ "$start" -gt "$end" ] || epoch=$number
    done <"$1/leader-epoch-checkpoint"
  fi
  if [ -e "$1/partition.metadata" ]; then
    while read -r key value || [ -n "$key" ]; do
      [ "$key" != topic_id: ] || id=$value
    done <"$1/partition.metadata"
  fi
  echo "$1 id $id epoch $epoch end $end"
}

list_folder() (
  cd "$1"
  [ -r meta.properties ] || fail "$1 has no readable meta.properties."
  if [ -e .lock ]; then
    # shellcheck disable=SC2013 # Numbers.
    for pid in $(awk -v inode=":$(stat -c %i .lock)\$" \
      '$6 ~ inode { print $5 }' /proc/locks 2>/dev/null); do
      ! grep -qsi kafka "/proc/$pid/cmdline" ||
        fail "The broker of $1 runs, as process $pid. Stop it first."
    done
  fi
  broker=$(sed -n 's/^broker\.id=//p; s/^node\.id=//p' meta.properties)
  cluster=$(sed -n 's/^cluster\.id=//p' meta.properties)
  [ -n "$cluster" ] || cluster=-
  echo "broker $broker cluster $cluster time $(date +%s)"
  for replica in *-[0-9]* .*-[0-9]*; do
    case ${replica##*-} in *[!0-9]*) continue ;; esac
    [ ! -d "$replica" ] || list_replica "$replica"
  done
  echo 'done'
)

for folders; do
  echo "$folders" | tr , '\n' | while read -r folder; do
    [ -z "$folder" ] || list_folder "$folder"
  done
done

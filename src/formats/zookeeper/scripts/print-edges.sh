# Prints lines of NAME BASE64. They hold the end of the newest snapshot, and the beginning of the log with its zxid and
# of every later log. For all logs but the newest, they also hold the last records.
: "${root?}"
set -eu
export LC_ALL=C
. ./data-files.sh
setDataFolders
edgeBytes=16384

# Bisects between records and padding, which can be 64 MiB long.
last_records() {
  low=0 high=$(stat -c %s "$1")
  while [ $((high - low)) -gt 8192 ]; do
    at=$(((low + high) / 2))
    case $(od -An -tx1 -j "$at" -N 2048 "$1") in *[1-9a-f]*) low=$at ;; *) high=$at ;; esac
  done
  tail -c +$((low > edgeBytes ? low - edgeBytes : 1)) "$1" | head -c $((2 * edgeBytes))
}

newest=$(newestComplete)
[ -n "$newest" ] || exit 0
echo "$newest $(tail -c 64 "$snapshots/$newest" | base64 -w 0)"
digits=${newest#*.}
base=$((0x${digits%%.*}))
needed=
for name in $(named "$logs" log | cut -d' ' -f2); do
  if [ $((0x${name#*.})) -le "$base" ]; then needed=$name; else needed="$needed $name"; fi
done
# shellcheck disable=SC2086 # A list of names.
set -- $needed
while [ $# -gt 0 ]; do
  echo "$1 $(head -c $edgeBytes "$logs/$1" | base64 -w 0) $([ $# = 1 ] || last_records "$logs/$1" | base64 -w 0)"
  shift
done

# Library: finds and measures ZooKeeper's snapshots and logs.
# Sets $snapshots, $logs and $logRoot. Unless $dataDir and $dataLogDir are set, the layout below $root is that of a backup.
# shellcheck disable=SC2034 # The caller reads them.
setDataFolders() {
  snapshots=${keptSnapshots:-${dataDir:-${root?}/snapshot}/version-2}
  logs=${keptLogs:-${dataLogDir:-$root/transactions}/version-2}
  logRoot=${logRoot:-$root}
}

# "zxid name" of the files named so, oldest first. Names are hex without padding: the shorter one is the lesser.
named() {
  for file in "$1/$2".*; do
    [ -f "$file" ] || continue
    name=${file##*/}
    digits=${name#*.}
    [ "$2" = log ] || { digits=${digits%.gz}; digits=${digits%.snappy}; }
    case $digits in '' | *[!0-9a-f]*) continue ;; esac
    echo "${#digits} $digits $name"
  done | sort -k1,1n -k2,2 | cut -d' ' -f2-
}

# A snapshot is written straight to its name; its last five bytes are a length of 1 and "/".
isComplete() {
  case $1 in
    *.snappy) return 0 ;;
    *.gz) end=$(gzip -dc < "$1" 2>/dev/null | tail -c 5 | od -An -tx1 | tr -d ' \n') ;;
    *) end=$(tail -c 5 "$1" | od -An -tx1 | tr -d ' \n') ;;
  esac
  [ "$end" = 000000012f ]
}

newestComplete() {
  for name in $(named "$snapshots" snapshot | cut -d' ' -f2 | tac); do
    if isComplete "$snapshots/$name"; then echo "$name" && break; fi
  done
}

# How many bytes of a log to ship: all that are not padding, and some padding, which shows that nothing was cut off.
# Looked for from the end, in ever smaller blocks; a sparse file's holes cost no disk.
data_end() {
  size=$(stat -c %s "$1")
  end=$size
  for block in 8388608 1048576 131072 16384; do
    while [ "$end" -gt 0 ]; do
      at=$((end - 1 - (end - 1) % block))
      cmp -s -n $((end - at)) -i "$at:0" "$1" /dev/zero 2>/dev/null || break
      end=$at
    done
  done
  end=$((end + 4096))
  if [ "$end" -lt "$size" ]; then echo "$end"; else echo "$size"; fi
}

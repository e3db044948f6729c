# Library: measures disks and folders, at most two minutes per folder, and until $seconds after $now.
hasTime() { [ "$(($(date +%s) - ${now?}))" -lt "${seconds?}" ]; }
bytes() { hasTime && timeout 120 du -skx ${2+"$2"} -- "$1" 2>/dev/null | { ! read -r kib _ || echo $((kib * 1024)); }; }
# Size and free space in KiB, and where it is mounted.
disk() {
  df -Pk -- "$1" | awk -v OFS='\t' '
    NR == 2 { size = $2; free = $4; for (field = 1; field <= 5; field++) sub(/^[^ ]+ +/, ""); print size, free, $0 }'
}
folder() { [ ! -d "$2" ] || printf 'use\t%s\t%s\t%s\n' "$(disk "$2")" "$1" "$(bytes "$2")"; }

# Dumps and archives beside its data are not ZooKeeper's.
besideZookeeper() {
  others=$(bytes "$1" --exclude=version-2)
  [ "${others:-0}" -lt 1048576 ] ||
    printf 'use\t%s\t%s\t%s\n' "$(disk "$1")" "other files in ZooKeeper's folder" "$others"
}

# Library: measures a host's disks and memory. Each function prints a number of KiB, or nothing if it can't tell.

# printFreeKib FOLDER: the room on the folder's file system, without what is reserved for root.
printFreeKib() { df -Pk "$1" | awk 'NR == 2 { print $4 }'; }

# printMemoryKib FIELD: a field of /proc/meminfo, such as MemTotal or MemAvailable.
printMemoryKib() { awk -v field="$1:" '$1 == field { print $2 }' /proc/meminfo; }

# Prints the KiB that are free in /var/tmp, and the MiB of memory that are available.
set -eu
df -Pk /var/tmp | awk 'NR == 2 { print $4 }'
awk '/^MemAvailable:/ { print int($2 / 1024) }' /proc/meminfo

# Prints the KiB that are free in /var/tmp, and the MiB of memory that are available.
set -eu
. ../../../base/shell/resources.sh
printFreeKib /var/tmp
availableKib=$(printMemoryKib MemAvailable)
[ -z "$availableKib" ] || echo $((availableKib / 1024))

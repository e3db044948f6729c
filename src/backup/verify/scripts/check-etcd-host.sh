# Prints etcd's version, if the folder $temporary and the memory have room for a drill.
: "${programs?}" "${temporary?}" "${diskKib?}" "${memoryKib?}"
set -u
umask 077
. ../../../base/shell/resources.sh
. ./etcd-drill.sh
version=$(clean etcd --version 2>/dev/null) && command -v etcdctl >/dev/null || fail 'etcd and etcdctl are not installed there'
[ "$(printFreeKib "$temporary")" -ge "$diskKib" ] || fail "$temporary has less than $diskKib KiB free"
[ "$(printMemoryKib MemAvailable)" -ge "$memoryKib" ] || fail "less than $memoryKib KiB of memory are available"
echo "$version" | sed -n '1s/.* //p'

# Library: runs etcd's programs for a drill. They are looked for in $programs first, unless that is empty.
. ../../../base/shell/common.sh
[ -z "${programs?}" ] || PATH=$programs:$PATH
# Variables such as ETCD_DATA_DIR or ETCDCTL_ENDPOINTS must not lead to a real etcd.
clean() { env -i PATH="$PATH" ETCDCTL_API=3 "$@"; }

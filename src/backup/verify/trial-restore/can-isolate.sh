# Prints `yes` if a server can get a network of its own here, and dcosctl can reach it there. If only a way to connect is
# missing, it prints that reason. $as is for `unshare`.
: "${as?}"
. ../../../base/shell/connect.sh
PATH=$PATH:/usr/sbin:/sbin
# shellcheck disable=SC2086 # It is empty, or a flag.
{ command -v nsenter && command -v bash && unshare $as -n ip link set lo up; } >/dev/null 2>&1 || exit 0
if findConnector 2>&1; then echo yes; fi

# Prints `yes` if a server can get a network of its own here, and dcosctl can reach it there. $as is for `unshare`.
: "${as?}"
PATH=$PATH:/usr/sbin:/sbin
# shellcheck disable=SC2086 # It is empty, or a flag.
if { command -v nsenter && command -v bash && unshare $as -n ip link set lo up; } >/dev/null 2>&1; then echo yes; fi

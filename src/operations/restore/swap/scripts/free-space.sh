# Prints the KiB that are free in the data's root, after checking that it and the unit exist.
: "${root?}" "${unit?}"
set -eu
. ../../../../base/shell/common.sh
. ../../../../base/shell/resources.sh
[ -d "$root" ] || fail "it has no $root"
systemctl cat "$unit" >/dev/null 2>&1 || fail "it has no $unit"
printFreeKib "$root"

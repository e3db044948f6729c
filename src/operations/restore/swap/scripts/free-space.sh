# Prints the KiB that are free in the data's root, after checking that it and the unit exist.
: "${root?}" "${unit?}"
set -eu
. ../../../../base/shell/common.sh
[ -d "$root" ] || fail "it has no $root"
systemctl cat "$unit" >/dev/null 2>&1 || fail "it has no $unit"
df -Pk "$root" | awk 'NR == 2 { print $4 }'

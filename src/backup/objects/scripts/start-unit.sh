# Starts a unit, and fails unless it is then active.
: "${unit?}"
. ../../../base/shell/common.sh
must systemctl start "$unit" && must systemctl is-active --quiet "$unit"

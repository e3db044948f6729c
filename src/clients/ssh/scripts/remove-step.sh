# Removes a run's folder, and stops the unit if it is still running.
: "${base?}" "${runFolder?}" "${unit?}"
set -eu
. ../../../base/shell/root-only.sh
. ./steps.sh
rootsFolder "$base"
showUnit "$unit"
case $shown in
  *ActiveState=inactive*) ;;
  *ActiveState=failed*) must systemctl reset-failed "$unit.service" ;;
  *) must systemctl stop "$unit.service" ;;
esac
rm -rf -- "$runFolder"

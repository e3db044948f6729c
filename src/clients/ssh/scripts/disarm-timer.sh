# Stops a timer first, and then prints whether it has fired, was disarmed, or is absent.
: "${folder?}" "${unit?}"
set -eu
. ../../../base/shell/common.sh
was=$(must systemctl show -p ActiveState "$unit.timer")
if [ "$was" = ActiveState=active ]; then must systemctl stop "$unit.timer"; fi
if [ -f "$folder/fired" ]; then echo fired
elif [ "$was" = ActiveState=active ]; then echo disarmed
else echo absent
fi

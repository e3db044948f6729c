# Relays to the server of the drill $unit. With a $runtime, it is in a container.
: "${unit?}" "${port?}" "${runtime?}"
. ../../../base/shell/connect.sh
if [ -n "$runtime" ]; then
  pid=$("$runtime" inspect -f '{{.State.Pid}}' -- "$unit") || exit
else
  pid=$(systemctl show -p MainPID "$unit.service") || exit
fi
relayTo 127.0.0.1 "$port" nsenter -n -t "${pid#MainPID=}"

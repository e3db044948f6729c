# Relays to the server of the drill $unit. With a $runtime, it is in a container.
: "${unit?}" "${port?}" "${runtime?}"
. ../trial-restore/relay.sh
if [ -n "$runtime" ]; then
  pid=$("$runtime" inspect -f '{{.State.Pid}}' -- "$unit") || exit
else
  pid=$(systemctl show -p MainPID "$unit.service") || exit
fi
relay "$port" -t "${pid#MainPID=}"

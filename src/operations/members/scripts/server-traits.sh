# Prints a server's sockets, the files that it writes, and the running units that depend on its own.
: "${pid?}" "${unit?}"
. ./sockets.sh
. ../../../cluster/ensemble/scripts/dependent-units.sh
listSockets "$pid"
# Standard output and error are no log files: their names are the start script's business.
find "/proc/$pid/fd" -lname '/*' -perm -200 ! -name 1 ! -name 2 -xtype f -printf 'writes %l\n' 2>/dev/null
for other in $(listDependentUnits "$unit" RequiredBy BoundBy ConsistsOf | grep -v '[.]target$'); do
  echo "dependent $other $(systemctl show -p ActiveEnterTimestampMonotonic -- "$other")"
done

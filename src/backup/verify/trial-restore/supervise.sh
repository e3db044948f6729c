# Runs the command in the arguments at a low priority, and kills it when stdin closes, even if dcosctl is killed.
: "${folder?}" "${log?}"
. ../../../base/shell/priority.sh
lowerPriority
exec 3<&0
"$@" </dev/null 3<&- >"$log" 2>&1 &
server=$!
echo "$server" >"$folder/pid"
{ cat <&3 >/dev/null; [ -e "$folder/ended" ] || kill "$server" 2>/dev/null; } &
exec 3<&-
wait "$server"
echo "$?" >"$folder/ended"
wait

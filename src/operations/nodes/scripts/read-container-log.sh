# Prints the node's time, then the last $limit lines of a container's log, each after its time. If the container
# can't be found, it prints nothing, and fails unless it has a $unit.
: "${unit?}" "${runtime?}" "${container?}" "${since?}" "${limit?}"
"$runtime" inspect --type container -f . -- "$container" >/dev/null || { code=$?; [ -n "$unit" ] || exit $code; exit 0; }
echo $(($(date +%s%N) / 1000))
"$runtime" logs --timestamps --since "$since" --tail "$limit" -- "$container" 2>&1

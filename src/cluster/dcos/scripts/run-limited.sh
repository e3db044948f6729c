# Library: limits the time of programs that have no timeout and start child processes.

limited=''
stopLimited() { [ -z "$limited" ] || kill -s KILL -- "-$limited" 2>/dev/null; limited=''; }

# runLimited SECONDS PROGRAM...: returns 124 on a timeout. timeout(1) puts all processes into one group, but stops
# waiting once its own child has exited, so the group is killed afterwards.
runLimited() {
  due=$(($(date +%s) + $1))
  timeout -k 2 "$@" </dev/null &
  limited=$!
  wait "$limited"
  code=$?
  stopLimited
  [ "$code" -ne 137 ] || [ "$(date +%s)" -lt "$due" ] || code=124
  return "$code"
}

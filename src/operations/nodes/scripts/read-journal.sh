# Prints the node's time, then up to $limit journal entries of a unit as JSON. $from is the option of journalctl that
# says where to start. It asks for the unit with and without its $prefix, which an operator may leave out.
: "${unit?}" "${prefix?}" "${from?}" "${limit?}"
echo $(($(date +%s%N) / 1000))
# systemd before 236 lacks this option, and prints all fields.
fields=--output-fields=MESSAGE
journalctl "$fields" -n 0 >/dev/null 2>&1 || fields=--quiet
entries() { journalctl -o json --all --no-pager --quiet "$fields" --unit="$unit" --unit="$prefix$unit" "$@"; }
case $from in --since=*) ;; *) entries "$from" -n "$limit"; exit ;; esac
# With --since, -n keeps the oldest entries, and in systemd 219 it doesn't work with --reverse, so head sets the limit.
exec 3>&1
code=$({ { entries "$from" --reverse; echo $? >&4; } | head -n "$limit" | tac >&3; } 4>&1)
# 141 is SIGPIPE: head has enough.
[ "$code" = 141 ] || exit "$code"

# Library: lists the TCP ports on which a host listens, for parseListeningSockets.

# listSockets PID: looks into the network of that process, or without one into ours.
listSockets() {
  echo "random $(cat /proc/sys/net/ipv4/ip_local_port_range)"
  # shellcheck disable=SC2012 # The names are numbers.
  [ -z "$1" ] || ls -l "/proc/$1/fd" 2>/dev/null | sed -n 's/.*socket:\[\([0-9]*\)\]$/own \1/p'
  for file in tcp tcp6; do
    # The kernel lists the sockets that listen (state 0A) before all others.
    awk 'NR == 1 { next } $4 != "0A" { exit } { print "listens", $2, $10 }' "/proc/${1:-self}/net/$file" 2>/dev/null
  done
  true
}

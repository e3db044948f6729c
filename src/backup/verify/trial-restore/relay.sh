# Library: relay PORT FLAGS... relays stdin and stdout to a port on the loopback of the network that nsenter enters.
relay() {
  port=$1
  shift
  # shellcheck disable=SC2016 # bash expands it.
  exec nsenter -n "$@" bash --norc -c '
exec 3<>"/dev/tcp/127.0.0.1/$1" || exit
exec 4<&0
cat <&3 & reader=$!
{ cat <&4 >&3; kill $reader; } >/dev/null 2>&1 &
wait $reader' relay "$port"
}

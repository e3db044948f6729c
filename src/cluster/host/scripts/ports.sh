# Library: looks at a host's ports, and at those of other hosts.
. ../../../base/shell/common.sh
. ../../../base/shell/connect.sh

# Long enough for a lost SYN to be sent again twice, which Linux does after one and three seconds.
probeSeconds=4

# Prints listening=PORT:UID for each TCP socket that listens, with the port in hex, and keeps those lines in $listening.
# The kernel lists these sockets (state 0A) before all others, of which a master has thousands.
sayListeningPorts() {
  listening=$(for file in /proc/net/tcp /proc/net/tcp6; do
    LC_ALL=C sed -nr '1d; / 0A /!q; s/^[^:]*:[^:]*:([0-9A-F]+)( +[^ ]+){5} +([0-9]+) .*/listening=\1:\3/p' $file
  done 2>/dev/null)
  echo "$listening"
}

# Prints `program on PORT=NAME` for the ports that listen. Only root sees those of other users.
sayListeningPrograms() {
  PATH=$PATH:/usr/sbin:/sbin timeout 3 ss -ltnp 2>/dev/null |
    sed -nr 's/.*:([0-9]+) .*users:[(][(]"([^"]*)".*/program on \1=\2/p'
}

# Prints the table filter as lines of rule=. With -t filter, iptables-save would load a kernel module.
sayFirewallRules() {
  PATH=$PATH:/usr/sbin:/sbin timeout 3 iptables-save 2>/dev/null | sed -n '/^[*]filter/,/^COMMIT/s/^/rule=/p; 5000q'
}

# probePorts HOST/PORT[/GREETING]...: connects to all at once. The last line `... /dev/tcp/HOST/PORT: WHY` of each counts.
probePorts() {
  findConnector 2>&1 || return 0
  if [ "$connector" = bash ]; then
    probeWithBash "$@"
    return
  fi

  (
    for target; do probeWithHelper "$target" & done
    wait
  ) </dev/null 2>&1
}

probeWithHelper() {
  host=${1%%/*} port=${1#*/} greeting=
  case $port in */*) greeting=${port#*/} port=${port%/*} ;; esac
  chooseHelper "$host" "$port" $probeSeconds || return

  # On a busy host, the helper can take seconds to start. So only its own time limit says something about the port.
  # shellcheck disable=SC2086 # A command with its arguments.
  printf %s "$greeting" | LC_ALL=C timeout 20 $helper 2>&1 >/dev/null | sayOutcome "$host" "$port"
}

# It starts no program for each port, of which a large cluster has hundreds.
# shellcheck disable=SC2016 # Bash expands it.
probeWithBash() {
  LC_ALL=C timeout $probeSeconds bash --norc -c 'for target; do
    host=${target%%/*} port=${target#*/} greeting=
    case $port in */*) greeting=${port#*/} port=${port%/*} ;; esac
    echo "/dev/tcp/$host/$port: no answer"
    { echo "/dev/tcp/$host/$port: open"; [ -z "$greeting" ] || { printf %s "$greeting" >&3; read -r -t 1 <&3; }; } 3<>"/dev/tcp/$host/$port" &
  done; wait' bash "$@" </dev/null 2>&1 || true
}

# Takes the arguments of probePorts, and prints the addresses of their names and the host's own. An address is unused if
# the host has no connection with it, so run this before the probes.
resolveNames() {
  say own "$(listIpAddresses)"
  connected=$(PATH=$PATH:/usr/sbin:/sbin timeout 3 ss -tn state established 2>/dev/null | sed -r 's/:[0-9]+ *$//; s/.* //; s/[][]//g; s/^::ffff://' | sort -u)
  for name in $(printf '%s\n' "$@" | sed 's,/.*,,' | sort -u); do
    for address in $(timeout $probeSeconds getent ahosts "$name" | cut -d ' ' -f 1 | sort -u); do
      echo "address of $name=$address"
      [ -z "$connected" ] || echo "$connected" | grep -qxF "$address" || echo "unused=$address"
    done &
  done </dev/null
  wait
}

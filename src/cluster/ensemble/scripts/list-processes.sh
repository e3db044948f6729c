# Prints the host's addresses, whether a Mesos master runs, then a line per server. Each field is base64, because any
# user can start a process that looks like a server.
# $optionVariables is a pattern for the names of the variables that hold JVM options.
# For each argument that is a file, a line has what $readScript prints of it, and a last dot if that has succeeded.
# Every login runs this, so it starts few processes.
: "${optionVariables?}"
. ../../../base/shell/common.sh
. ./servers.sh
# field COMMAND...: prints its output, which is empty if the process has ended.
field() { printf ' '; "$@" | base64 -w 0; }
showUnit() { [ -z "$unit" ] || systemctl show -p MainPID -p Transient "$unit"; }
printVariables() { grep -zE "^(CLASSPATH|$optionVariables)=" "$proc/environ" | head -c 262144; }
# printContainerId PID: prints nothing if we are in the same container.
printContainerId() { grep -oE '[0-9a-f]{64}' "/proc/$1/cgroup" | tail -n 1 | while read -r id; do grep -q "$id" /proc/self/cgroup || echo "$id"; done; }
printTraits() {
  grep -qE '/lib/modules$' "$proc/maps" || ! grep -q 'rt[.]jar$' "$proc/maps" || echo java8
  log=$(find "$proc/fd" -lname '*/version-2/log.*' -print -quit) && [ -z "$log" ] && [ -e "$proc/root" ] && echo idle
  [ "$(readlink "$proc/ns/mnt")" = "$(readlink /proc/self/ns/mnt)" ] || [ ! -e "$proc/root" ] || echo mounts
}
# shellcheck disable=SC2005,SC2046 # Makes exactly one line of it.
echo $(listIpAddresses)
! grep -qsxE '(lt-)?mesos-master' /proc/[0-9]*/comm || echo mesos-master
readFile() { [ -f "$1" ] && /bin/sh -c "${readScript?}" dcosctl "$1" && printf . || printf x; }
for path; do printf file; field readFile "$path"; echo; done 2>/dev/null
for pid in $(listAllServers | head -n 20); do
  proc=/proc/$pid parent='' uid='' gid='' container=''
  [ "$proc/root" -ef / ] || container=$(printContainerId "$pid")
  [ -n "$container" ] || isOnHost "$pid" || continue
  while read -r key value _; do
    case $key in PPid:) parent=$value ;; Uid:) uid=$value ;; Gid:) gid=$value && break ;; esac
  done <"$proc/status"
  unit=$(sed -n '\,^\(0:\|.*name=systemd\):.*/\([A-Za-z0-9][A-Za-z0-9_.@-]*\.service\)$,{s,,\2,p;q}' "$proc/cgroup")
  printf '%s %s' "$pid" "$parent"
  if [ -n "$container" ] && [ "$uid" != 0 ]; then field echo "$uid:$gid"; else field id -un -- "$uid"; fi
  field head -c 262144 "$proc/cmdline"
  field readlink "$proc/cwd"
  field cat "/proc/$parent/comm"
  field echo "$unit"
  field showUnit
  field printVariables
  field printTraits
  [ -z "$container" ] || field echo "$container"
  echo
done 2>/dev/null

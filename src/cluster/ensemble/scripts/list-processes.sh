# Prints the host's addresses, then a line per server. Each field is base64, because any user can start a process that
# looks like a server. $optionVariables is a pattern for the names of the variables that hold JVM options.
: "${optionVariables?}"
. ../../../base/shell/common.sh
. ./servers.sh
field() { printf ' %s' "$(head -c 262144 | base64 -w 0)"; }
# shellcheck disable=SC2005,SC2046 # Makes exactly one line of it.
echo $(listIpAddresses)
# shellcheck disable=SC2002 # If the process has ended, its field must still be printed.
for pid in $(servers | head -n 10); do
  proc=/proc/$pid
  parent=$(awk '/^PPid:/ { print $2 }' "$proc/status")
  unit=$(sed -n 's,^\(0:\|.*name=systemd\):.*/\([A-Za-z0-9][A-Za-z0-9_.@-]*\.service\)$,\2,p' "$proc/cgroup" | head -n 1)
  printf '%s %s' "$pid" "$parent"
  id -un -- "$(awk '/^Uid:/ { print $2 }' "$proc/status")" | field
  cat "$proc/cmdline" | field
  readlink "$proc/cwd" | field
  cat "/proc/$parent/comm" | field
  echo "$unit" | field
  { [ -z "$unit" ] || { systemctl show -p MainPID "$unit"; systemctl show -p Transient "$unit"; }; } | field
  grep -zE "^(CLASSPATH|$optionVariables)=" "$proc/environ" | field
  { grep -qE '/lib/modules$' "$proc/maps" || ! grep -q 'rt[.]jar$' "$proc/maps" || echo java8
    log=$(find "$proc/fd" -lname '*/version-2/log.*' -print -quit) && [ -z "$log" ] && [ -e "$proc/root" ] && echo idle
    [ "$(readlink "$proc/ns/mnt")" = "$(readlink /proc/self/ns/mnt)" ] || [ ! -e "$proc/root" ] || echo mounts; } | field
  echo
done 2>/dev/null

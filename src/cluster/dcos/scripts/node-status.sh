# Prints a node's address, role, cluster id, version and running units. Upgrades replace /opt/mesosphere and keep
# /var/lib/dcos (dcos/dcos).
: "${base?}" "${detectIpSeconds?}"
. ../../../base/shell/timeout-group.sh
. ./node-state.sh
. ./mesos-folder.sh
# KILL goes to the whole process group: a child that is left would keep the output open.
{ detected=$(timeoutGroup -s KILL "$detectIpSeconds" /opt/mesosphere/bin/detect_ip </dev/null); } 2>/dev/null
if [ $? -eq 137 ]; then say detect_ip_hangs yes; else say detect_ip "$detected"; fi
say addresses "$(listIpAddresses)"
# These start no process, since the script runs at every login.
roles='' active='' starting=''
for role in /etc/mesosphere/roles/*; do roles="$roles ${role##*/}"; done
say roles "$roles"
sayFile() {
  text=
  { while read -r line || [ -n "$line" ]; do text="$text $line" line=''; done <"$2"; } 2>/dev/null
  printf '%s=%s\n' "$1" "$text"
}
sayFile cluster_id /var/lib/dcos/cluster-id
sayFile version /opt/mesosphere/etc/dcos-version.json
say packages "$(readlink /opt/mesosphere/active/* 2>/dev/null | sed 's,.*/,,' | LC_ALL=C sort | sha256sum | cut -d ' ' -f 1)"
sayInterruptedInstall
set -- dcos-mesos-master dcos-mesos-slave dcos-mesos-slave-public
for state in $(systemctl is-active "$@" 2>/dev/null); do
  case $state in active) active="$active $1" ;; activating) starting="$starting $1" ;; esac
  shift
done
say units "$active"
say starting "$starting"
{ read -r _ place <"$base/last" && [ -d "$base/$place" ] && [ ! -f "$base/$place/exit" ] && echo step=open; } 2>/dev/null
sayRecoveryHold
sayScheduledReboot

# shellcheck disable=SC2046 # Joins the lines.
echo full=$([ -e /etc/mesosphere/roles/master ] && fullDisks || fullDisks "$(mesosFolder agent)")

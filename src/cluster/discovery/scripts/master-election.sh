# Prints what a master would find in an election. The arguments are the ports to try. $workDir is that of the running
# Mesos master, or empty.
: "${workDir?}" "${zookeeperPort?}" "${dataDir?}" "${dataLogDir?}" "${mesosPort?}" "${etcdUnit?}" "${youngSeconds?}" "${otherUnits?}"
. ./election.sh
. ../../dcos/scripts/mesos-folder.sh
. ../../host/scripts/journal.sh
workDir=${workDir:-$(mesosFolder master)}

# An etcd that crashes some time after each start is active in between, so the journal of a young one is read, too.
inspectEtcd() {
  state=skipped
  sayOtherUnits "$etcdUnit"
  [ "$state" != skipped ] || return 0
  say etcd yes
  [ "$state" != active ] || for property in $(timeout 3 systemctl show -p ExecMainStartTimestampMonotonic "$etcdUnit" 2>/dev/null); do
    [ $((${up%.*} - ${property#*=} / 1000000)) -gt "$youngSeconds" ] || { say other "$etcdUnit active"; journal "$etcdUnit" "journal $etcdUnit"; }
  done
}
inspect() {
  inspectFolders "$zookeeperPort" snapshots "$dataDir/version-2" transactions "$dataLogDir/version-2"
  inspectFolders "$mesosPort" registry "$workDir/replicated_log"
  read -r up _ </proc/uptime
  say uptime "$up"
  inspectEtcd
  # shellcheck disable=SC2086 # A list.
  sayOtherUnits $otherUnits
}
probeAndInspect "$@"

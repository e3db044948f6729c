# Prints what a master would find in an election. The arguments are the ports to try. $workDir is that of the running
# Mesos master, or empty.
: "${workDir?}" "${zookeeperPort?}" "${dataDir?}" "${dataLogDir?}" "${mesosPort?}" "${youngSeconds?}" "${otherUnits?}"
. ./election.sh
. ../../../dcos/scripts/mesos-folder.sh
. ../../../host/scripts/journal.sh
workDir=${workDir:-$(mesosFolder master)}

inspect() {
  inspectFolders "$zookeeperPort" snapshots "$dataDir/version-2" transactions "$dataLogDir/version-2"
  inspectFolders "$mesosPort" registry "$workDir/replicated_log"
  read -r up _ </proc/uptime
  say uptime "$up"
  # shellcheck disable=SC2086 # A list.
  sayOtherUnits $otherUnits
}
probeAndInspect "$@"

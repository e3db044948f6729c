# Prints what a member of an ensemble would find in an election. The arguments are the ports to try.
: "${clientPort?}" "${dataDir?}" "${dataLogDir?}"
. ./election.sh
inspect() { inspectFolders "$clientPort" snapshots "$dataDir/version-2" transactions "$dataLogDir/version-2"; }
resolveNames "$@"
probeAndInspect "$@"

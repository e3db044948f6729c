# Prints the Mesos master's work directory, and then the folder of the overlay's log if its module names one. That one
# does not follow the work directory (dcos/dcos gen/dcos-config.yaml, dcos/dcos-mesos-modules overlay/master.cpp).
. ./mesos-folder.sh
workDir=$(mesosFolder master)
overlay=$(cat /opt/mesosphere/etc.old/overlay/config/master.json /opt/mesosphere/etc/overlay/config/master.json 2>/dev/null |
  tr -d '\n' | sed -n 's/.*"replicated_log_dir"[[:space:]]*:[[:space:]]*"\([^"]*\)".*/\1/p')
# shellcheck disable=SC3013 # dash and bash both have -ef.
[ ! "${overlay:-/var/lib/dcos/mesos/master}" -ef "$workDir" ] || overlay=$workDir
printf '%s\n' "$workDir" "$overlay"

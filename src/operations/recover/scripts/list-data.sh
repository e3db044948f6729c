# Prints the kinds of data that have files on this master.
: "${dataDir?}" "${dataLogDir?}" "${etcdDatabaseFile?}" "${iamRoot?}"
. ../../../cluster/dcos/scripts/mesos-folder.sh
has() { kind=$1; shift; for file; do [ ! -e "$file" ] || { echo "$kind=yes"; return; }; done; }
has zookeeper "$dataDir"/version-2/snapshot.*[1-9a-f]* "$dataLogDir"/version-2/log.*
has replicated-log "$(mesosFolder master)/replicated_log/CURRENT"
has etcd "$etcdDatabaseFile"
has iam "$iamRoot"/*
:

# Prints etcd's answer for the key of Docker's networks, or `off` without Calico.
: "${address?}" "${key?}" "${calicoEnabledFile?}"
. ../../../../cluster/dcos/scripts/etcd-client.sh
[ -e "$calicoEnabledFile" ] || exec echo off
etcdV2 "$address" "$key?recursive=true&quorum=true"

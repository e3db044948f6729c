# Runs etcdctl with these arguments. Only the last line of an error is kept: the others are the client's log.
: "${address?}"
. ./etcd-client.sh
set -- timeout -k 2 20 env -i ETCDCTL_API=3 /opt/mesosphere/bin/etcdctl --write-out=json "$@"
if isEnterprise; then set -- withCertificate "$@" --endpoints="https://$address:2379"
else set -- "$@" --endpoints="http://$address:2379"
fi
{ said=$("$@" 2>&1 >&3) && exit; } 3>&1
printf '%s\n' "${said:-etcdctl did not answer}" | tail -n 1 >&2
exit 1

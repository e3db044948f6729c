# Prints etcd's members as JSON, and fails unless this master's etcd is healthy. Prints `none` before DC/OS 2.1.
[ -e /opt/mesosphere/bin/dcos-etcdctl ] || exec echo none
. ./run-limited.sh
export no_proxy='*' NO_PROXY='*'
runLimited 50 /opt/mesosphere/bin/dcos-shell dcos-etcdctl diagnostic 2>&1 && exit
[ "$code" -ne 124 ] || echo 'dcos-etcdctl did not answer within 50 s'
exit "$code"

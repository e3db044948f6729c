// Where DC/OS has the programs that we run on its nodes, and how we limit their time.

const shell = '/opt/mesosphere/bin/dcos-shell'

/** The exit code of `runLimited` when the time is up, as of timeout(1). */
export const timedOutExit = 124

/**
 * `runLimited SECONDS PROGRAM…`. These programs have no time limit, and work in child processes. timeout
 * puts all of them into one process group, but no longer waits for that once its own child has ended.
 */
export const runLimitedFunctions = `
limited=''
stopLimited() { [ -z "$limited" ] || kill -s KILL -- "-$limited" 2>/dev/null; limited=''; }
runLimited() {
  due=$(($(date +%s) + $1))
  timeout -k 2 "$@" </dev/null &
  limited=$!
  wait "$limited"
  code=$?
  stopLimited
  [ "$code" -ne 137 ] || [ "$(date +%s)" -lt "$due" ] || code=${timedOutExit}
  return "$code"
}
`

/** dcos/dcos packages/cockroach/extra/iam-database-backup.py: dump on stdout, log on stderr. */
export const backUpIam = `${shell} iam-database-backup`

/** dcos/dcos packages/etcd/extra/etcdctl/dcos_etcdctl.py: takes the name of a new file. */
export const backUpEtcd = `${shell} dcos-etcdctl backup`

/** `backUpEtcd` connects to this name, which dcos-net serves, and waits for ever if it can't. */
export const etcdHostName = 'master.dcos.thisdcos.directory'

/** Exits with 2 if the name does not resolve. */
export const resolveEtcdHost = `${shell} getent ahosts ${etcdHostName}`

/** Fails unless this master's etcd is healthy, and prints its members as JSON. Before DC/OS 2.1: `none`. */
export const diagnoseEtcdScript = `[ -e /opt/mesosphere/bin/dcos-etcdctl ] || exec echo none
${runLimitedFunctions}
runLimited 50 ${shell} dcos-etcdctl diagnostic 2>&1 && exit
[ "$code" -ne ${timedOutExit} ] || echo 'dcos-etcdctl did not answer within 50 s'
exit "$code"`

/** dcos/dcos packages/exhibitor. */
export const zookeeperHome = '/opt/mesosphere/active/exhibitor/usr/zookeeper'

/** dcos/dcos packages/java. */
export const java = '/opt/mesosphere/active/java/usr/java/bin/java'

/** In genconf/bin of the bootstrap host, on DC/OS Enterprise (dcos/dcos gen/exhibitor_tls_bootstrap.py). */
export const bootstrapAuthority = 'dcos-bootstrap-ca'

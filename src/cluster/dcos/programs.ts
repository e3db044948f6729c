// Paths of the DC/OS programs that we run on nodes.
import { readScript } from '../../base/shell/script.ts'

export const dcosShell = '/opt/mesosphere/bin/dcos-shell'

/** The exit code of `runLimited` on a timeout, the same as that of timeout(1). */
export const timeoutExitCode = 124

/**
 * The command that dumps the IAM database to stdout, and logs to stderr (dcos/dcos
 * packages/cockroach/extra/iam-database-backup.py).
 */
export const iamBackupCommand = `${dcosShell} iam-database-backup`

/** The command that replaces the IAM database. It takes the name of a dump as its argument. */
export const iamRestoreCommand = `${dcosShell} iam-database-restore`

/** etcd's own client, which DC/OS ships since 2.1. */
export const etcdctlPath = '/opt/mesosphere/bin/etcdctl'

export const etcdctlScript = readScript(import.meta, 'scripts/etcdctl.sh')

/**
 * The command that backs up etcd. It takes the name of a new file as its argument (dcos/dcos
 * packages/etcd/extra/etcdctl/dcos_etcdctl.py).
 */
export const etcdBackupCommand = `${dcosShell} dcos-etcdctl backup`

/** `etcdBackupCommand` connects to this name, which dcos-net serves, and hangs forever if it can't. */
export const etcdHostName = 'master.dcos.thisdcos.directory'

export const diagnoseEtcdScript = readScript(import.meta, 'scripts/diagnose-etcd.sh')

/** The folder in which DC/OS installs ZooKeeper (dcos/dcos packages/exhibitor). */
export const dcosZookeeperHome = '/opt/mesosphere/active/exhibitor/usr/zookeeper'

/** The Java runtime that ships with DC/OS (dcos/dcos packages/java). */
export const dcosJavaPath = '/opt/mesosphere/active/java/usr/java/bin/java'

/**
 * The CA program in genconf/bin on the bootstrap host of DC/OS Enterprise (dcos/dcos gen/exhibitor_tls_bootstrap.py).
 */
export const bootstrapCaProgram = 'dcos-bootstrap-ca'

// The data folders and systemd units of ZooKeeper and Mesos.
import type { ZookeeperServerSettings } from '../../plan/facts/zookeeper-server.ts'
import { dcosUnits } from './units.ts'

/** The defaults of DC/OS (dcos/dcos gen/calc.py). */
export const defaultMesosWorkDirs = { master: '/var/lib/dcos/mesos/master', agent: '/var/lib/mesos/slave' } as const

/** The data folder of DC/OS, often on a separate disk. */
export const dcosDataDir = '/var/lib/dcos'

/**
 * ZooKeeper's unit and data folder, which holds `snapshot/` and `transactions/` (dcos/dcos
 * packages/exhibitor/extra/start_exhibitor.py).
 */
export const zookeeperDataLocation = {
  unit: `${dcosUnits.zookeeper}.service`,
  root: `${dcosDataDir}/exhibitor/zookeeper`,
} as const

/** The folder of the transaction log. ZooKeeper stops if it is full. Operators may mount a separate disk here. */
export const zookeeperTransactionsDir = `${zookeeperDataLocation.root}/transactions`

export const dcosZookeeperServerSettings: ZookeeperServerSettings = {
  ...zookeeperDataLocation,
  port: 2181,
  dataDir: `${zookeeperDataLocation.root}/snapshot`,
  dataLogDir: zookeeperTransactionsDir,
  logDataFolder: zookeeperDataLocation.root,
}

/** The id of this ZooKeeper server (soabase/exhibitor StandardProcessOperations.java). */
export const zookeeperIdFile = `${zookeeperDataLocation.root}/snapshot/myid`

/** The Mesos master's unit and default work directory. Use `findMesosMasterDataLocation` to find the real one on a node. */
export const defaultMesosMasterDataLocation = {
  unit: `${dcosUnits.mesosMaster}.service`,
  root: defaultMesosWorkDirs.master,
} as const

/** etcd's unit and state folder, which holds `default.etcd/` (dcos/dcos packages/etcd/extra/systemd/etcd.sh). */
export const etcdDataLocation = { unit: `${dcosUnits.etcd}.service`, root: `${dcosDataDir}/etcd` } as const

/** CockroachDB's unit and store (dcos/dcos packages/cockroach/extra/cockroach.sh). */
export const iamDataLocation = { unit: `${dcosUnits.iamDatabase}.service`, root: `${dcosDataDir}/cockroach` } as const

export const bouncerRunLocation = { unit: `${dcosUnits.iam}.service`, root: '/run/dcos/dcos-bouncer' } as const

/**
 * Bouncer copies the signing key from the database to this file once, and then reads only the file, also after a
 * restart (dcos/bouncer app/crypt.py, dcos/dcos packages/bouncer/extra/dcos-bouncer.service).
 */
export const bouncerSigningKeyFile = `${bouncerRunLocation.root}/bouncer_private.key`

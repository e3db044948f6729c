// The data folders and systemd units of ZooKeeper and the Mesos masters.
import type { ZookeeperServer } from '../../plan/facts/zookeeper-server.ts'
import { usualMesosFolder } from './mesos-folders.ts'
import { units } from './units.ts'

/** The data folder of DC/OS, often on a separate disk. */
export const dcosData = '/var/lib/dcos'

/**
 * ZooKeeper's unit and data folder, which holds `snapshot/` and `transactions/` (dcos/dcos
 * packages/exhibitor/extra/start_exhibitor.py).
 */
export const zookeeperData = { unit: `${units.zookeeper}.service`, root: `${dcosData}/exhibitor/zookeeper` } as const

/** The folder of the transaction log. ZooKeeper stops if it is full. Operators may mount a separate disk here. */
export const zookeeperTransactions = `${zookeeperData.root}/transactions`

export const zookeeperOfMaster: ZookeeperServer = {
  ...zookeeperData,
  port: 2181,
  dataDir: `${zookeeperData.root}/snapshot`,
  dataLogDir: zookeeperTransactions,
  logRoot: zookeeperData.root,
}

/** The id of this ZooKeeper server (soabase/exhibitor StandardProcessOperations.java). */
export const zookeeperIdFile = `${zookeeperData.root}/snapshot/myid`

/** The default location. Use `findMesosMasterData` to find the real one on a node. */
export const mesosMasterData = { unit: `${units.mesosMaster}.service`, root: usualMesosFolder.master } as const

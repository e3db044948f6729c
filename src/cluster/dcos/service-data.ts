// Where ZooKeeper and the Mesos masters keep their data, and which units run them.
import type { ZookeeperServer } from '../../plan/facts/zookeeper-server.ts'
import { usualMesosFolder } from './mesos-folders.ts'
import { units } from './units.ts'

/** Often a disk of its own. */
export const dcosData = '/var/lib/dcos'

/** dcos/dcos packages/exhibitor/extra/start_exhibitor.py: `snapshot/` and `transactions/`. */
export const zookeeperData = { unit: `${units.zookeeper}.service`, root: `${dcosData}/exhibitor/zookeeper` } as const

/** Its log of changes: without room here, ZooKeeper stops. Operators may mount a disk of its own here. */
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

/** Where it usually is: ask `mesosDataOn` where it is on a node. */
export const mesosMasterData = { unit: `${units.mesosMaster}.service`, root: usualMesosFolder.master } as const

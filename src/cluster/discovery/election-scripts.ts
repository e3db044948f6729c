// The scripts that find out on nodes whether an election would succeed. They only read and connect.

import { readScript, withVariables } from '../../base/shell/script.ts'
import { mesosMasterPort } from '../../clients/mesos/master.ts'
import { dcosZookeeperServerSettings as zookeeper } from '../dcos/service-data.ts'
import { dcosUnits } from '../dcos/units.ts'
import { exitWindowSeconds, journalVariables } from '../host/unit-journal.ts'
import { inspectFoldersScript } from '../host/writable-folders.ts'

/** The folders that the scripts inspect, by the names under which they print them. */
export const inspectedFolders = { zookeeper: ['snapshots', 'transactions'], mesos: ['registry'] } as const

export const agentElectionScript = readScript(import.meta, 'scripts/agent-election.sh')

export const masterElectionScript = withVariables(readScript(import.meta, 'scripts/master-election.sh'), {
  ...journalVariables,
  inspectFoldersScript,
  zookeeperPort: zookeeper.port,
  dataDir: zookeeper.dataDir,
  dataLogDir: zookeeper.dataLogDir,
  mesosPort: mesosMasterPort,
  etcdUnit: dcosUnits.etcd,
  youngSeconds: exitWindowSeconds,
})

export const memberElectionScript = withVariables(readScript(import.meta, 'scripts/member-election.sh'), {
  inspectFoldersScript,
})

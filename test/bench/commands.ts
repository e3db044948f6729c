// Times the commands of `command-list.ts` on a simulated cluster with a real ZooKeeper.
import { listCommands, toRow } from './command-list.ts'
import type { DataSet } from './data-set.ts'
import { withSimulatedHosts } from './large-cluster.ts'
import type { Cost } from './measure.ts'
import { prints } from './proof.ts'
import { startServer } from './zookeeper-server.ts'

export interface ClusterSize extends DataSet {
  readonly agents: number
}

/** Returns the cost of each row. */
export async function measureCommands(size: ClusterSize): Promise<ReadonlyMap<string, Cost>> {
  const zookeeper = await startServer(size)
  const settings = { agents: size.agents, zookeeperPort: zookeeper.port, zookeeperFolder: zookeeper.folder }
  return withSimulatedHosts(settings, async ({ folder, time }) => {
    const costs = new Map<string, Cost>()
    let run = ''
    for (const [command, pattern] of Object.entries(listCommands(size.agents))) {
      const words = command.replace(' |', '').replaceAll('FOLDER', folder).replace('RUN', run).split(' ')
      const { stdout, ...cost } = await time(words, prints(pattern))
      run ||= /"run": "([^"]+)/.exec(stdout)?.[1] ?? ''
      costs.set(toRow(command), cost)
    }
    return costs
  }).finally(zookeeper.stop)
}

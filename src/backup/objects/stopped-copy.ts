// Locates and reads the copies that `copy-stopped` leaves on nodes.

import type { ServiceData } from '../../clients/ssh/other-user.ts'
import type { World } from '../../cluster/context/world.ts'
import { mesosMasterData, zookeeperData } from '../../cluster/dcos/service-data.ts'
import { mesosDataOn } from '../../cluster/discovery/mesos-data.ts'
import { keptLogsScript } from '../../formats/replicated-log/hot-copy.ts'
import { keptZookeeperScript } from '../../formats/zookeeper/hot-copy.ts'
import type { StoppedService } from '../../plan/actions.ts'
import type { NodeName } from '../../plan/types.ts'
import { idleTimeoutMs } from './source.ts'

/** Hard links need the same disk, so copies stay beside the data. */
const stoppedServices: { readonly [S in StoppedService]: ServiceData & { readonly says: string } } = {
  zookeeper: { ...zookeeperData, says: 'ZooKeeper' },
  'mesos-master': { ...mesosMasterData, says: 'the Mesos master' },
}

/** The prefix of a copy's folder. It starts with a dot, so that neither service reads the folder. */
export const copyPrefix = '.dcosctl-stopped-copy.'

export interface ServiceToStop extends ServiceData {
  readonly says: string
  /** The folder for this run's copy. */
  readonly copy: string
}

export async function serviceToStop(
  world: World,
  node: NodeName,
  service: StoppedService,
  run: string,
): Promise<ServiceToStop> {
  const data = service === 'mesos-master' ? await mesosDataOn(world, node) : zookeeperData
  return { ...stoppedServices[service], ...data, copy: `${data.root}/${copyPrefix}${run}` }
}

/**
 * Streams the copy that was made while the service was stopped.
 * @throws ScriptFailed during reading, if there is no such copy
 */
export async function stoppedCopy(
  world: World,
  node: NodeName,
  service: StoppedService,
  run: string,
  signal: AbortSignal,
): Promise<AsyncIterable<Uint8Array>> {
  const host = await world.hosts.host(node)
  const script = service === 'zookeeper' ? keptZookeeperScript : keptLogsScript
  const data = await serviceToStop(world, node, service, run)
  const options = { purpose: 'reading the stopped copy', as: data, args: [data.copy], idleTimeoutMs, signal }
  const stdout = await host.stream(script, options)
  return stdout
}

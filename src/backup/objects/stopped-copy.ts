// Locates and reads the copies that `copy-stopped` leaves on nodes.

import type { ServiceDataLocation } from '../../clients/ssh/other-user.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { defaultMesosMasterData, zookeeperDataLocation } from '../../cluster/dcos/service-data.ts'
import { findMesosMasterData } from '../../cluster/discovery/mesos-data.ts'
import { streamSavedLogsScript } from '../../formats/replicated-log/hot-copy.ts'
import { streamSavedZookeeperScript } from '../../formats/zookeeper/hot-copy.ts'
import type { StoppedService } from '../../plan/actions.ts'
import type { NodeName } from '../../plan/types.ts'
import { streamIdleTimeoutMs } from './source.ts'

/**
 * The unit, data folder and display name of each service that a backup can stop. Copies stay beside the data, because
 * hard links need the same disk.
 */
const stoppedServices: { readonly [S in StoppedService]: ServiceDataLocation & { readonly says: string } } = {
  zookeeper: { ...zookeeperDataLocation, says: 'ZooKeeper' },
  'mesos-master': { ...defaultMesosMasterData, says: 'the Mesos master' },
}

/** The prefix of a copy's folder. It starts with a dot, so that neither service reads the folder. */
export const stoppedCopyPrefix = '.dcosctl-stopped-copy.'

export interface ServiceToStop extends ServiceDataLocation {
  readonly says: string
  /** The folder for this run's copy. */
  readonly copy: string
}

export async function getServiceToStop(
  ctx: ClusterContext,
  node: NodeName,
  service: StoppedService,
  run: string,
): Promise<ServiceToStop> {
  const data = service === 'mesos-master' ? await findMesosMasterData(ctx, node) : zookeeperDataLocation
  return { ...stoppedServices[service], ...data, copy: `${data.root}/${stoppedCopyPrefix}${run}` }
}

/**
 * Streams the copy that was made while the service was stopped.
 * @throws ScriptFailedError during reading, if there is no such copy
 */
export async function streamStoppedCopy(
  ctx: ClusterContext,
  node: NodeName,
  service: StoppedService,
  run: string,
  signal: AbortSignal,
): Promise<AsyncIterable<Uint8Array>> {
  const host = await ctx.hosts.host(node)
  const script = service === 'zookeeper' ? streamSavedZookeeperScript : streamSavedLogsScript
  const data = await getServiceToStop(ctx, node, service, run)
  const options = {
    purpose: 'reading the stopped copy',
    as: data,
    args: [data.copy],
    idleTimeoutMs: streamIdleTimeoutMs,
    signal,
  }
  const stdout = await host.stream(script, options)
  return stdout
}

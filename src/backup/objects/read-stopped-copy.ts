// Locates and reads the copies that `copy-stopped` leaves on nodes.

import type { ServiceDataLocation } from '../../clients/ssh/other-user.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { zookeeperDataLocation } from '../../cluster/dcos/service-data.ts'
import { findMesosMasterDataLocation } from '../../cluster/discovery/mesos/mesos-data.ts'
import { streamSavedLogsScript } from '../../formats/replicated-log/hot-copy.ts'
import { streamSavedZookeeperCopyScript } from '../../formats/zookeeper/hot-copy.ts'
import type { ServiceStoppedForBackup } from '../../plan/actions/backup.ts'
import { stoppedServiceLabels } from '../../plan/backup-objects.ts'
import type { NodeName } from '../../plan/types.ts'
import { streamIdleTimeoutMs } from './object-source.ts'

/** The prefix of a copy's folder. It starts with a dot, so that neither service reads the folder. */
export const stoppedCopyFolderPrefix = '.dcosctl-stopped-copy.'

export interface ServiceUnitAndCopyFolder extends ServiceDataLocation {
  readonly label: string
  /** The folder for this run's copy. It is beside the data, because hard links need the same disk. */
  readonly copyFolder: string
}

export async function getServiceUnitAndCopyFolder(
  ctx: ClusterContext,
  masterName: NodeName,
  service: ServiceStoppedForBackup,
  runId: string,
): Promise<ServiceUnitAndCopyFolder> {
  const layout = service === 'mesos-master' ? await findMesosMasterDataLocation(ctx, masterName) : zookeeperDataLocation
  const copyFolder = `${layout.root}/${stoppedCopyFolderPrefix}${runId}`
  return { ...layout, label: stoppedServiceLabels[service], copyFolder }
}

/**
 * Streams the copy that was made while the service was stopped.
 * @throws ScriptFailedError during reading, if there is no such copy
 */
export async function streamCopyTakenWhileStopped(
  ctx: ClusterContext,
  masterName: NodeName,
  stoppedService: ServiceStoppedForBackup,
  runId: string,
  signal: AbortSignal,
): Promise<AsyncIterable<Uint8Array>> {
  const host = await ctx.hosts.host(masterName)
  const streamCopyScript = stoppedService === 'zookeeper' ? streamSavedZookeeperCopyScript : streamSavedLogsScript
  const copyLocation = await getServiceUnitAndCopyFolder(ctx, masterName, stoppedService, runId)
  return host.stream(streamCopyScript, {
    isLarge: true,
    purpose: 'reading the stopped copy',
    runAs: copyLocation,
    variables: { folder: copyLocation.copyFolder },
    idleTimeoutMs: streamIdleTimeoutMs,
    signal,
  })
}

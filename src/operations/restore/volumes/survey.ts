// Finds the persistent volumes that a restore, or the activation of an agent, would have destroyed.

import { DcosctlError, OperationError } from '../../../base/errors.ts'
import { minDrainMesosVersion } from '../../../clients/mesos/drain.ts'
import { fetchMesosVersion, isOlderMesosVersion } from '../../../clients/mesos/master.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { serviceZnodePrefix } from '../../../cluster/dcos/service-name.ts'
import {
  type AgentVolumes,
  compareVolumes,
  findVolumesAtRisk,
  isOfOtherSdkService,
  type UnknownVolume,
  type Volume,
  type VolumesAtRisk,
} from '../../../cluster/dcos/volumes.ts'
import { streamReplicatedLogs } from '../../../cluster/discovery/mesos/mesos-data.ts'
import { getMesosLeaderClient } from '../../../cluster/discovery/mesos/mesos-leader.ts'
import {
  askAgentsForVolumes,
  fetchVolumes,
  readLiveSchedulerZnodes,
  withWholeFolders,
} from '../../../cluster/discovery/mesos/volumes.ts'
import { readPreparedLogs } from '../../../formats/replicated-log/prepare-for-restore.ts'
import type { RegistrySummary } from '../../../formats/replicated-log/registry.ts'
import type { RestoredZnodes, SchedulerZnode } from '../../../plan/volumes.ts'
import { summarizeRegistryInLogs } from '../replicated-log/preview.ts'

/** Without a leader it asks the agents themselves: those of the registries on the masters' disks, or else of `known`. */
export async function surveyVolumes(
  ctx: ClusterContext,
  known?: RegistrySummary,
): Promise<AgentVolumes & { readonly hasLeader: boolean }> {
  try {
    return { ...(await fetchVolumes(ctx)), hasLeader: true }
  } catch (error) {
    if (!(error instanceof DcosctlError || error instanceof OperationError)) throw error
  }
  const readRegistry = async (master: string) =>
    summarizeRegistryInLogs(await readPreparedLogs(await streamReplicatedLogs(ctx, master)))
  const copies = await Promise.all(listMasterNames(ctx).map(master => readRegistry(master).catch(() => undefined)))
  const registries = [known, ...copies].filter(registry => registry !== undefined)
  const seen = await askAgentsForVolumes(ctx, registries)
  const unlisted = registries.length === 0 ? [{ node: 'agents that the cluster file lacks' }] : []
  return { ...seen, silent: [...seen.silent, ...unlisted], hasLeader: false }
}

export interface AssessedVolumes extends VolumesAtRisk {
  /** Why the agents can't be deactivated in time. */
  readonly keepObstacle: 'no-leader' | 'old-mesos' | undefined
}

/** @param live undefined to read it now */
export async function assessVolumes(
  ctx: ClusterContext,
  restored: RestoredZnodes,
  live?: readonly SchedulerZnode[],
): Promise<AssessedVolumes> {
  const roots = [...new Set(restored.znodes.map(({ root }) => root))]
  const seen = await surveyVolumes(ctx)
  const compare = async (mayLeaveOut?: (path: string) => boolean) =>
    findVolumesAtRisk(seen, live ?? (await readLiveSchedulerZnodes(ctx, roots, mayLeaveOut)), restored)
  // Other SDK services can only lessen a risk, by knowing a volume too, or suffer when agents are deactivated for one.
  const alone = await compare(path => isOfOtherSdkService(path, restored.path))
  const isHarmless = alone.destroyed.length + alone.orphaned.length + alone.unasked.length === 0
  const atRisk = isHarmless || !restored.path.startsWith(serviceZnodePrefix) ? alone : await compare()
  const isOld = async () =>
    isOlderMesosVersion(await fetchMesosVersion(await getMesosLeaderClient(ctx)), minDrainMesosVersion)
  const mayKeep = atRisk.destroyed.length + atRisk.unasked.length > 0
  const keepObstacle = seen.hasLeader ? mayKeep && (await isOld()) && 'old-mesos' : 'no-leader'
  return {
    ...atRisk,
    destroyed: await withWholeFolders(ctx, atRisk.destroyed),
    keepObstacle: keepObstacle || undefined,
  }
}

/** Returns those of these volumes that only the deactivation of their agents keeps. */
export async function findKeptVolumes(
  ctx: ClusterContext,
  volumes: readonly Volume[],
): Promise<readonly UnknownVolume[]> {
  if (volumes.length === 0) return []
  const { destroyed } = compareVolumes({ volumes, silent: [] }, await readLiveSchedulerZnodes(ctx))
  return withWholeFolders(
    ctx,
    destroyed.filter(({ isReleased }) => !isReleased),
  )
}

// Backs up the Mesos replicated logs of a master, a standby if possible, whose logs are as new as the leader's registry.
// A standby that was down misses the changes from that time until the next change, but still votes (apache/mesos
// src/log/recover.cpp; seen on 1.11).

import { Readable } from 'node:stream'
import { errorMessage, OperationError } from '../../base/errors.ts'
import { withoutLineBreaks } from '../../base/line-breaks.ts'
import { type AgentSubnets, fetchOverlaySubnets } from '../../clients/mesos/overlay.ts'
import { fetchRegistry } from '../../clients/mesos/registry.ts'
import { oncePerContext } from '../../cluster/context/cache.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { findMesosMasterDataLocation } from '../../cluster/discovery/mesos/mesos-data.ts'
import { getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'
import {
  decodeLogArchive,
  maxLogArchiveBytes,
  type ReplicatedLogCheckResult,
  type ReplicatedLogName,
} from '../../formats/replicated-log/archive.ts'
import { findStaleRegistryEntries, formatRegistryDiff } from '../../formats/replicated-log/compare-registries.ts'
import { buildLogCopyScript } from '../../formats/replicated-log/hot-copy.ts'
import { overlayVariableName, summarizeOverlay } from '../../formats/replicated-log/overlay.ts'
import {
  type RegistrySummary,
  registryVariableName,
  summarizeRegistryVariable,
} from '../../formats/replicated-log/registry.ts'
import type { Replica } from '../../formats/replicated-log/replica.ts'
import { getQuorumSize } from '../../plan/facts/zookeeper-members.ts'
import type { NodeName } from '../../plan/types.ts'
import { bytesToStream, readStreamToBuffer } from '../../store/bytes.ts'
import type { ObjectContentFields } from '../../store/content.ts'
import { type ObjectSource, type ObjectSourceOpener, streamIdleTimeoutMs } from './object-source.ts'
import { streamCopyTakenWhileStopped } from './read-stopped-copy.ts'

const copyTimeoutSeconds = 600

export const openReplicatedLogsSource: ObjectSourceOpener = async (ctx, { from, orElse = [] }, signal) =>
  copyNewestReplicatedLogs(ctx, await fetchLeaderRegistry(ctx), [from, ...orElse], node => hotCopy(ctx, node, signal))

/**
 * The leader's registry from before the master was stopped. Memory is enough: a backup that stops a service is never
 * resumed in another process.
 */
const getBeforeStop = oncePerContext((): { registry?: LeaderRegistryResult } => ({}))

/**
 * Remembers the leader's registry, to compare with the copy that is fetched later. Call this before stopping the
 * master.
 */
export async function rememberLeaderRegistryBeforeStop(ctx: ClusterContext): Promise<void> {
  getBeforeStop(ctx).registry = await fetchLeaderRegistry(ctx)
}

/**
 * Reads the logs from the copy that this run's `copy-stopped` step left on the node. Other masters, if needed, are
 * copied while they run.
 */
export const openStoppedReplicatedLogsSource: ObjectSourceOpener = async (ctx, { from }, signal, runId) => {
  const otherMasterNames = listMasterNames(ctx).filter(candidateName => candidateName !== from)
  const leaderRegistry = getBeforeStop(ctx).registry ?? (await fetchLeaderRegistry(ctx))
  return copyNewestReplicatedLogs(ctx, leaderRegistry, [from, ...otherMasterNames], node =>
    node === from ? streamCopyTakenWhileStopped(ctx, node, 'mesos-master', runId, signal) : hotCopy(ctx, node, signal),
  )
}

async function hotCopy(ctx: ClusterContext, node: NodeName, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
  const masterHost = await ctx.hosts.host(node)
  const mesosDataLocation = await findMesosMasterDataLocation(ctx, node)
  const logCopyScript = buildLogCopyScript(mesosDataLocation, { timeoutSeconds: copyTimeoutSeconds })
  return masterHost.stream(logCopyScript, {
    isLarge: true,
    purpose: 'copying the replicated logs',
    runAs: mesosDataLocation,
    idleTimeoutMs: streamIdleTimeoutMs,
    signal,
  })
}

interface Copy {
  readonly from: NodeName
  readonly archive: Buffer
  readonly manifestFields: ObjectContentFields
  readonly concerns: readonly string[]
  /** The last position of the registry's log. */
  readonly end: number
  readonly comparison: Compared
}

type Compared = { readonly behind: string[] } | { readonly notCompared: string }

/**
 * Copies the replicated logs from the first master whose logs have everything that the Mesos leader had beforehand. If
 * there is none, or no leader to ask, reads the logs of all masters, takes the newest restorable copy, and reports what
 * it lacks. Logs are tens of megabytes, so the best copy is held in memory.
 * @throws the error of the first master
 */
async function copyNewestReplicatedLogs(
  ctx: ClusterContext,
  leaderRegistry: LeaderRegistryResult,
  [preferredMaster, ...fallbackMasters]: readonly [NodeName, ...NodeName[]],
  streamLogsFrom: (node: NodeName) => Promise<AsyncIterable<Uint8Array>>,
): Promise<ObjectSource> {
  const logEndsRead: number[] = []
  const incompleteCopies: { from: NodeName; why: string }[] = []
  const readCopyFrom = async (sourceNode: NodeName): Promise<Copy> => {
    const logCopy = await readCopy(ctx, sourceNode, await streamLogsFrom(sourceNode), leaderRegistry)
    logEndsRead.push(logCopy.end)
    if (!isWhole(logCopy)) incompleteCopies.push({ from: sourceNode, why: logCopy.concerns.join('; ') })
    return logCopy
  }
  let bestCopy = await readCopyFrom(preferredMaster)
  for (const fallbackMaster of fallbackMasters) {
    if (isCurrent(bestCopy)) break
    const candidateCopy = await readCopyFrom(fallbackMaster).catch(() => undefined)
    if (candidateCopy && isBetter(candidateCopy, bestCopy)) bestCopy = candidateCopy
  }
  const { from, archive, manifestFields, end } = bestCopy
  // Every write is in the logs of a majority, so the longest log among a majority has all writes.
  const isNewest = logEndsRead.length >= getQuorumSize(ctx.file.masters.length) && end === Math.max(...logEndsRead)
  const leaderComparison = 'notCompared' in bestCopy.comparison && isNewest ? { behind: [] } : bestCopy.comparison
  return {
    sourceNode: from,
    plain: bytesToStream(archive),
    content: () => ({
      kind: 'replicated-logs',
      from,
      logs: manifestFields,
      ...leaderComparison,
      ...(incompleteCopies.length > 0 && { incomplete: incompleteCopies }),
    }),
  }
}

const isWhole = ({ concerns }: Copy): boolean => concerns.length === 0

const isCurrent = (logCopy: Copy): boolean =>
  isWhole(logCopy) && 'behind' in logCopy.comparison && logCopy.comparison.behind.length === 0

const isBetter = (logCopy: Copy, otherCopy: Copy): boolean =>
  isCurrent(logCopy) || (isWhole(logCopy) === isWhole(otherCopy) ? logCopy.end > otherCopy.end : isWhole(logCopy))

async function readCopy(
  ctx: ClusterContext,
  sourceNode: NodeName,
  archiveStream: AsyncIterable<Uint8Array>,
  leaderRegistry: LeaderRegistryResult,
): Promise<Copy> {
  const archiveBuffer = await readStreamToBuffer(archiveStream, maxLogArchiveBytes)
  const logCheckResults = await decodeLogArchive(Readable.from([archiveBuffer]))
  const manifestFields = replicatedLogsToManifestFields(sourceNode, logCheckResults)
  const intactLogResults = logCheckResults.filter(logCheckResult => logCheckResult.sound)
  const replicaByLog = new Map(intactLogResults.map(({ log, settledReplica }) => [log, settledReplica]))
  return {
    from: sourceNode,
    archive: archiveBuffer,
    manifestFields,
    concerns: intactLogResults.flatMap(({ log, concerns }) => concerns.map(concernText => `${log}: ${concernText}`)),
    end: replicaByLog.get('replicated_log')?.end ?? 0,
    comparison: await compare(ctx, replicaByLog, leaderRegistry),
  }
}

/** The leading master's registry and overlay subnets, or the reason why they could not be fetched. */
type LeaderRegistryResult =
  { readonly registry: RegistrySummary; readonly subnets: readonly AgentSubnets[] } | { readonly notCompared: string }

/** Fetches the leader's registry. Call this before copying the logs that it will be compared with. */
async function fetchLeaderRegistry(ctx: ClusterContext): Promise<LeaderRegistryResult> {
  try {
    const leaderClient = await getMesosLeaderClient(ctx)
    const [registry, subnets] = await Promise.all([fetchRegistry(leaderClient), fetchOverlaySubnets(leaderClient)])
    return { registry, subnets }
  } catch (error) {
    return { notCompared: withoutLineBreaks(errorMessage(error)) }
  }
}

async function compare(
  ctx: ClusterContext,
  replicaByLog: ReadonlyMap<ReplicatedLogName, Replica>,
  before: LeaderRegistryResult,
): Promise<Compared> {
  if ('notCompared' in before) return before
  const registry = replicaByLog.get('replicated_log')?.variables.get(registryVariableName)
  if (!registry) return { behind: ['lacks the registry'] }
  const overlayVariable = replicaByLog.get('overlay_replicated_log')?.variables.get(overlayVariableName)
  // The overlay network never releases a subnet, so the copy must have all earlier ones.
  const copiedSubnets = new Set(overlayVariable ? subnetsIn(summarizeOverlay(overlayVariable).agents) : [])
  try {
    const now = () => getMesosLeaderClient(ctx).then(fetchRegistry)
    const { missing, stale } = await findStaleRegistryEntries(summarizeRegistryVariable(registry), before.registry, now)
    const subnetsNotInCopy = subnetsIn(before.subnets).filter(subnet => !copiedSubnets.has(subnet))
    return { behind: formatRegistryDiff({ missing: [...missing, ...subnetsNotInCopy], stale }).map(withoutLineBreaks) }
  } catch (error) {
    return { notCompared: withoutLineBreaks(errorMessage(error)) }
  }
}

const subnetsIn = (agents: readonly AgentSubnets[]): readonly string[] =>
  agents.flatMap(({ ip, subnets }) => subnets.map(({ overlay, subnet }) => `subnet ${subnet} of ${ip} in ${overlay}`))

/** Returns the manifest fields for each log. @throws Error that names the log, file and byte if a log is damaged */
export function replicatedLogsToManifestFields(
  node: string,
  logCheckResults: readonly ReplicatedLogCheckResult[],
): ObjectContentFields {
  return Object.fromEntries(
    logCheckResults.map(verdict => {
      if (verdict.sound) return [verdict.log, describe(verdict)]
      const at = verdict.damageOffset === undefined ? '' : ` at byte ${verdict.damageOffset}`
      throw new OperationError(`the ${verdict.log} of ${node} is not sound: ${verdict.file}${at}: ${verdict.problem}`)
    }),
  )
}

function describe({ description, concerns }: Extract<ReplicatedLogCheckResult, { sound: true }>): ObjectContentFields {
  const { status, begin, end, variables } = description
  const variableEntries = Object.entries(variables).map(([varName, { uuid, bytes }]) => [varName, { uuid, bytes }])
  return { status, begin, end, variables: Object.fromEntries(variableEntries), concerns: [...concerns] }
}

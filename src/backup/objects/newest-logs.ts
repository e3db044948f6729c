// Chooses the master whose replicated logs are as new as the leader's registry. A standby that was down misses the
// changes from that time until the next change, but still votes (apache/mesos src/log/recover.cpp; seen on 1.11).
import { Readable } from 'node:stream'
import { errorMessage } from '../../base/errors.ts'
import { withoutLineBreaks } from '../../base/line-breaks.ts'
import { type AgentSubnets, fetchOverlaySubnets } from '../../clients/mesos/overlay.ts'
import { fetchRegistry } from '../../clients/mesos/registry.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getMesosLeaderClient } from '../../cluster/discovery/mesos-leader.ts'
import { decodeLogArchive, maxLogArchiveBytes, type ReplicatedLogName } from '../../formats/replicated-log/archive.ts'
import { findStaleRegistryEntries, formatRegistryDiff } from '../../formats/replicated-log/compare-registries.ts'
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
import { replicatedLogsToManifestFields } from './describe-logs.ts'
import type { ObjectSource } from './object-source.ts'

interface Copy {
  readonly from: NodeName
  readonly bytes: Buffer
  readonly logs: ObjectContentFields
  readonly concerns: readonly string[]
  /** The last position of the registry's log. */
  readonly end: number
  readonly compared: Compared
}

type Compared = { readonly behind: string[] } | { readonly notCompared: string }

/**
 * Copies the replicated logs from the first master whose logs have everything that the Mesos leader had beforehand. If
 * there is none, or no leader to ask, reads the logs of all masters, takes the newest restorable copy, and reports what
 * it lacks. Logs are tens of megabytes, so the best copy is held in memory.
 * @throws the error of the first master
 */
export async function copyNewestReplicatedLogs(
  ctx: ClusterContext,
  before: LeaderRegistryResult,
  [first, ...others]: readonly [NodeName, ...NodeName[]],
  copy: (node: NodeName) => Promise<AsyncIterable<Uint8Array>>,
): Promise<ObjectSource> {
  const ends: number[] = []
  const incomplete: { from: NodeName; why: string }[] = []
  const read = async (from: NodeName): Promise<Copy> => {
    const one = await readCopy(ctx, from, await copy(from), before)
    ends.push(one.end)
    if (!isWhole(one)) incomplete.push({ from, why: one.concerns.join('; ') })
    return one
  }
  let best = await read(first)
  for (const other of others) {
    if (isCurrent(best)) break
    const one = await read(other).catch(() => undefined)
    if (one && isBetter(one, best)) best = one
  }
  const { from, bytes, logs, end } = best
  // Every write is in the logs of a majority, so the longest log among a majority has all writes.
  const isNewest = ends.length >= getQuorumSize(ctx.file.masters.length) && end === Math.max(...ends)
  const compared = 'notCompared' in best.compared && isNewest ? { behind: [] } : best.compared
  return {
    from,
    plain: bytesToStream(bytes),
    content: () => ({
      kind: 'replicated-logs',
      from,
      logs,
      ...compared,
      ...(incomplete.length > 0 && { incomplete }),
    }),
  }
}

const isWhole = ({ concerns }: Copy): boolean => concerns.length === 0

const isCurrent = (copy: Copy): boolean =>
  isWhole(copy) && 'behind' in copy.compared && copy.compared.behind.length === 0

const isBetter = (copy: Copy, other: Copy): boolean =>
  isCurrent(copy) || (isWhole(copy) === isWhole(other) ? copy.end > other.end : isWhole(copy))

async function readCopy(
  ctx: ClusterContext,
  from: NodeName,
  stream: AsyncIterable<Uint8Array>,
  before: LeaderRegistryResult,
): Promise<Copy> {
  const bytes = await readStreamToBuffer(stream, maxLogArchiveBytes)
  const verdicts = await decodeLogArchive(Readable.from([bytes]))
  const logs = replicatedLogsToManifestFields(from, verdicts)
  const sound = verdicts.filter(verdict => verdict.sound)
  const replicas = new Map(sound.map(({ log, settled }) => [log, settled]))
  return {
    from,
    bytes,
    logs,
    concerns: sound.flatMap(({ log, concerns }) => concerns.map(concern => `${log}: ${concern}`)),
    end: replicas.get('replicated_log')?.end ?? 0,
    compared: await compare(ctx, replicas, before),
  }
}

/** The leading master's registry and overlay subnets, or the reason why they could not be fetched. */
export type LeaderRegistryResult =
  | { readonly registry: RegistrySummary; readonly overlay: readonly AgentSubnets[] }
  | { readonly why: string }

/** Fetches the leader's registry. Call this before copying the logs that it will be compared with. */
export async function fetchLeaderRegistry(ctx: ClusterContext): Promise<LeaderRegistryResult> {
  try {
    const leader = await getMesosLeaderClient(ctx)
    const [registry, overlay] = await Promise.all([fetchRegistry(leader), fetchOverlaySubnets(leader)])
    return { registry, overlay }
  } catch (error) {
    return { why: withoutLineBreaks(errorMessage(error)) }
  }
}

async function compare(
  ctx: ClusterContext,
  replicas: ReadonlyMap<ReplicatedLogName, Replica>,
  before: LeaderRegistryResult,
): Promise<Compared> {
  if ('why' in before) return { notCompared: before.why }
  const registry = replicas.get('replicated_log')?.variables.get(registryVariableName)
  if (!registry) return { behind: ['lacks the registry'] }
  const overlay = replicas.get('overlay_replicated_log')?.variables.get(overlayVariableName)
  // The overlay network never releases a subnet, so the copy must have all earlier ones.
  const subnets = new Set(overlay ? subnetsIn(summarizeOverlay(overlay).agents) : [])
  try {
    const now = () => getMesosLeaderClient(ctx).then(fetchRegistry)
    const { lacks, keeps } = await findStaleRegistryEntries(summarizeRegistryVariable(registry), before.registry, now)
    const lost = subnetsIn(before.overlay).filter(subnet => !subnets.has(subnet))
    return { behind: formatRegistryDiff({ lacks: [...lacks, ...lost], keeps }).map(withoutLineBreaks) }
  } catch (error) {
    return { notCompared: withoutLineBreaks(errorMessage(error)) }
  }
}

const subnetsIn = (agents: readonly AgentSubnets[]): readonly string[] =>
  agents.flatMap(({ ip, subnets }) => subnets.map(({ overlay, subnet }) => `subnet ${subnet} of ${ip} in ${overlay}`))

// Backs up the Mesos replicated logs of a master, a standby if possible.

import { oncePerContext } from '../../cluster/context/cache.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { findMesosMasterDataLocation } from '../../cluster/discovery/mesos-data.ts'
import { buildLogCopyScript } from '../../formats/replicated-log/hot-copy.ts'
import type { NodeName } from '../../plan/types.ts'
import { copyNewestReplicatedLogs, fetchLeaderRegistry, type LeaderRegistryResult } from './newest-logs.ts'
import { type ObjectSourceOpener, streamIdleTimeoutMs } from './object-source.ts'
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
export const openStoppedReplicatedLogsSource: ObjectSourceOpener = async (ctx, { from }, signal, run) => {
  const others = listMasterNames(ctx).filter(name => name !== from)
  const before = getBeforeStop(ctx).registry ?? (await fetchLeaderRegistry(ctx))
  return copyNewestReplicatedLogs(ctx, before, [from, ...others], node =>
    node === from ? streamCopyTakenWhileStopped(ctx, node, 'mesos-master', run, signal) : hotCopy(ctx, node, signal),
  )
}

async function hotCopy(ctx: ClusterContext, node: NodeName, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
  const host = await ctx.hosts.host(node)
  const data = await findMesosMasterDataLocation(ctx, node)
  const script = buildLogCopyScript({ root: data.root, timeoutSeconds: copyTimeoutSeconds })
  const stdout = await host.stream(script, {
    purpose: 'copying the replicated logs',
    as: data,
    idleTimeoutMs: streamIdleTimeoutMs,
    signal,
  })
  return stdout
}

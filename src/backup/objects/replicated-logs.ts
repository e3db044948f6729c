// Backs up the Mesos replicated logs of a master, a standby if possible.

import { masterNames, type World } from '../../cluster/context/world.ts'
import { mesosDataOn } from '../../cluster/discovery/mesos-data.ts'
import { logCopyScript } from '../../formats/replicated-log/hot-copy.ts'
import type { NodeName } from '../../plan/types.ts'
import { type LeadersRegistry, leadersRegistry, newestLogs } from './newest-logs.ts'
import { idleTimeoutMs, type OpenSource } from './source.ts'
import { stoppedCopy } from './stopped-copy.ts'

const withinSeconds = 600

export const replicatedLogs: OpenSource = async (world, { from, orElse = [] }, signal) =>
  newestLogs(world, await leadersRegistry(world), [from, ...orElse], node => hotCopy(world, node, signal))

/**
 * The leader's registry from before the master was stopped. Memory is enough: a backup that stops a service is never
 * resumed in another process.
 */
const beforeStop = new WeakMap<World, LeadersRegistry>()

/**
 * Remembers the leader's registry, to compare with the copy that is fetched later. Call this before stopping the
 * master.
 */
export async function askBeforeStop(world: World): Promise<void> {
  beforeStop.set(world, await leadersRegistry(world))
}

/**
 * Reads the logs from the copy that this run's `copy-stopped` step left on the node. Other masters, if needed, are
 * copied while they run.
 */
export const replicatedLogsStopped: OpenSource = async (world, { from }, signal, run) => {
  const others = masterNames(world).filter(name => name !== from)
  const before = beforeStop.get(world) ?? (await leadersRegistry(world))
  return newestLogs(world, before, [from, ...others], node =>
    node === from ? stoppedCopy(world, node, 'mesos-master', run, signal) : hotCopy(world, node, signal),
  )
}

async function hotCopy(world: World, node: NodeName, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
  const host = await world.hosts.host(node)
  const data = await mesosDataOn(world, node)
  const script = logCopyScript({ root: data.root, timeoutSeconds: withinSeconds })
  const stdout = await host.stream(script, { purpose: 'copying the replicated logs', as: data, idleTimeoutMs, signal })
  return stdout
}

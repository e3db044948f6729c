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

/** A backup that stops something is never resumed in another process. */
const beforeStop = new WeakMap<World, LeadersRegistry>()

/** What a copy is compared with that is fetched later. Call it before the master is stopped. */
export async function askBeforeStop(world: World): Promise<void> {
  beforeStop.set(world, await leadersRegistry(world))
}

/** From the copy that `copy-stopped` of this run left on the node. The other masters run. */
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

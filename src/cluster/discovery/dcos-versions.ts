// Finds out which versions of DC/OS the masters run, even while the cluster is down.

import { setTimeout as pause } from 'node:timers/promises'
import { isEnsemble } from '../context/kind.ts'
import { masterNames, type World } from '../context/world.ts'
import { nodeScript, readNode } from '../dcos/node.ts'

/** Listing backups must not wait long for a cluster that is down. */
const timeoutMs = 5_000

/** Returns the DC/OS versions of the masters that answer in time. Avoids sudo, which might ask for a password. */
export async function versionsNow(world: Pick<World, 'file' | 'hosts'>): Promise<readonly string[]> {
  if (isEnsemble(world)) return []
  const found = new Set<string>()
  const asked = masterNames(world).map(async name => {
    const host = await world.hosts.host(name)
    const { version } = readNode(
      (await host.run(nodeScript, { purpose: 'reading its version', as: 'login', timeoutMs })).stdout,
    )
    if (version !== undefined) found.add(version)
  })
  await Promise.race([Promise.allSettled(asked), pause(timeoutMs, undefined, { ref: false })])
  return [...found].toSorted()
}

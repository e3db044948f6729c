// Keeps the numbers that `check --since` and `disk` compare with, after a nightly backup.

import type { Environment } from '../cluster/context/history-file.ts'
import { isEnsemble } from '../cluster/context/kind.ts'
import type { World } from '../cluster/context/world.ts'
import { recordFreeSpace } from '../operations/disk/growth.ts'
import { checkHistory } from './history.ts'
import { observe } from './observed.ts'
import { takeReading } from './reading.ts'

/** The gates of an upgrade get it; what is asked here has shorter limits of its own. */
const timeoutMs = 60_000

/** Numbers of a service that does not answer are left out. @throws if this machine's disk fails */
export async function keepNumbers(world: World, environment: Environment): Promise<void> {
  if (isEnsemble(world)) return
  const observed = observe(world, AbortSignal.timeout(timeoutMs), { past: [], period: 0 })
  await checkHistory.record(environment, world.file.cluster.name, await takeReading(observed))
  await recordFreeSpace(world, [...world.nodes.keys()], environment)
}

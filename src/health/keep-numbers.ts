// Records the metrics that `check --since` and `disk` compare with, after a nightly backup.

import type { Environment } from '../cluster/context/history-file.ts'
import { isEnsemble } from '../cluster/context/kind.ts'
import type { World } from '../cluster/context/world.ts'
import { recordFreeSpace } from '../operations/disk/growth.ts'
import { checkHistory } from './history.ts'
import { observe } from './observed.ts'
import { takeReading } from './reading.ts'

/** This timeout is only passed to gate checks; the queries made here have shorter ones of their own. */
const timeoutMs = 60_000

/**
 * Records the current metrics, skipping services that don't answer.
 * @throws if this host's disk fails
 */
export async function keepNumbers(world: World, environment: Environment): Promise<void> {
  if (isEnsemble(world)) return
  const observed = observe(world, AbortSignal.timeout(timeoutMs), { past: [], period: 0 })
  await checkHistory.record(environment, world.file.cluster.name, await takeReading(observed))
  await recordFreeSpace(world, [...world.nodes.keys()], environment)
}

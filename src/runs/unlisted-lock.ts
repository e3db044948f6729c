// Reports the run that holds the lock, if the local list of runs does not include it.

import { because } from '../base/errors.ts'
import { points, textColumns, wrap } from '../base/text/wrap.ts'
import type { World } from '../cluster/context/world.ts'
import { adviceOnOtherCluster, lockAdvice, workstationFor } from '../cluster/lock/advice.ts'
import { type LockHeld, lockHeld, sayLock } from '../cluster/lock/held.ts'
import type { ListedRun } from '../engine/runs.ts'

export interface UnlistedLock {
  /** Lines to print below the list. */
  readonly text: readonly string[]
  readonly json: { readonly value: LockHeld | null } | { readonly trouble: string }
}

/** Never throws: if the cluster does not answer, the list is shown without the lock. */
export async function lockNotListed(world: World, listed: readonly ListedRun[]): Promise<UnlistedLock> {
  try {
    const lock = await lockHeld(world)
    if (!lock) return { text: [], json: { value: null } }
    const { name, id } = world.file.cluster
    const advice = points(
      lock.cluster === id ? lockAdvice(lock, lock.driver, workstationFor(name, lock.run)) : adviceOnOtherCluster(lock),
    )
    const text = ['', ...wrap(`Lock on ${name}: ${sayLock(lock)}.`, textColumns), ...advice]
    return { text: isShown(lock, listed) ? [] : text, json: { value: lock } }
  } catch (error) {
    const trouble = because(error)
    return { text: ['', ...wrap(`Can't find out who holds the lock: ${trouble}`, textColumns)], json: { trouble } }
  }
}

const isShown = ({ run }: LockHeld, listed: readonly ListedRun[]): boolean =>
  listed.some(each => each.run === run && 'state' in each && ['running', 'paused'].includes(each.state.status.is))

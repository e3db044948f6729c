// Takes the backup in the first store that works.
import { because, remedyOf } from '../../base/errors.ts'
import { testStore, watchingStore } from '../../cluster/context/store-failures.ts'
import { inStore, storeNames } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import type { RunResult } from '../../runs/drive.ts'

interface FailedStore {
  readonly name: string
  readonly why: string
  readonly remedy: string | undefined
}

export interface StoreChoice {
  /** The store that this run wrote to. */
  readonly used: string
  /** Other stores that were tried and failed. */
  readonly failed: readonly FailedStore[]
  /** The stores that should get a copy. */
  readonly others: readonly string[]
}

export interface BackupResult extends RunResult {
  /** If missing, the backup went to the main store, and all others should get a copy. */
  readonly stores?: StoreChoice
}

/**
 * Skips a store that fails its test or fails during the backup, for example because it is full. If all fail the test,
 * the run waits for the first one, as it would for a single store.
 * @param only use this store and no other
 */
export async function inFirstWorkingStore(
  world: World,
  only: string | undefined,
  take: (world: World) => Promise<RunResult>,
): Promise<BackupResult> {
  const names = only === undefined ? storeNames(world) : [only]
  const failed: FailedStore[] = []
  const choice = (used: string): StoreChoice => ({
    used,
    failed: failed.filter(({ name }) => name !== used),
    others: names.filter(name => name !== used && !failed.some(one => one.name === name)),
  })
  let last: { readonly result: RunResult; readonly name: string } | undefined
  for (const name of names.length > 1 ? names : []) {
    const { watched, failure } = watchingStore(inStore(world, name))
    let error = await testStore(watched)
    if (!error) {
      const result = await take(watched)
      error = failure()
      if (!error || !hasFailedByItself(result)) return { ...result, stores: choice(name) }
      last = { result, name }
    }
    failed.push({ name, why: because(error), remedy: remedyOf(error) })
  }
  if (last) return { ...last.result, stores: choice(last.name) }
  const [first = ''] = names
  const result = await take(inStore(world, first))
  // If the first store has recovered, the others may have too.
  if (result.outcome.run === 'finished') failed.length = 0
  return { ...result, stores: choice(first) }
}

const hasFailedByItself = ({ outcome }: RunResult): boolean =>
  outcome.run === 'failed' && (outcome.stop.why === 'step' || outcome.stop.why === 'gate')

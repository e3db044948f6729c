// Takes the backup in the first store that works.

import { errorMessage, findErrorSuggestion } from '../../base/errors.ts'
import type { Suggestion } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { probeStore, trackStoreErrors } from '../../cluster/context/store-failures.ts'
import { getContextForStore, listStoreNames } from '../../cluster/context/stores.ts'
import type { RunResult } from '../../runs/drive.ts'

interface FailedStore {
  readonly name: string
  readonly why: string
  readonly remedy: Suggestion | undefined
}

export interface StoreFailoverResult {
  /** The store that this run wrote to. */
  readonly used: string
  /** Other stores that were tried and failed. */
  readonly failed: readonly FailedStore[]
  /** The stores that should get a copy. */
  readonly others: readonly string[]
}

export interface BackupRunResult extends RunResult {
  readonly stores: StoreFailoverResult
}

/**
 * Takes the backup in the first store that works. Skips a store that fails its test or fails during the backup, for
 * example because it is full. If all fail the test, the run waits for the first one, as it would for a single store.
 * @param only use this store and no other
 */
export async function backUpToFirstWorkingStore(
  ctx: ClusterContext,
  only: string | undefined,
  take: (ctx: ClusterContext) => Promise<RunResult>,
): Promise<BackupRunResult> {
  const names = only === undefined ? listStoreNames(ctx) : [only]
  const failed: FailedStore[] = []
  const choice = (used: string): StoreFailoverResult => ({
    used,
    failed: failed.filter(({ name }) => name !== used),
    others: names.filter(name => name !== used && !failed.some(failure => failure.name === name)),
  })
  let last: { readonly result: RunResult; readonly name: string } | undefined
  for (const name of names.length > 1 ? names : []) {
    const { watched, failure } = trackStoreErrors(getContextForStore(ctx, name))
    let error = await probeStore(watched)
    if (!error) {
      const result = await take(watched)
      error = failure()
      if (!error || !hasFailedByItself(result)) return { ...result, stores: choice(name) }
      last = { result, name }
    }
    failed.push({ name, why: errorMessage(error), remedy: findErrorSuggestion(error) })
  }
  if (last) return { ...last.result, stores: choice(last.name) }
  const [first = ''] = names
  const result = await take(getContextForStore(ctx, first))
  // If the first store has recovered, the others may have too.
  if (result.outcome.run === 'finished') failed.length = 0
  return { ...result, stores: choice(first) }
}

const hasFailedByItself = ({ outcome }: RunResult): boolean =>
  outcome.run === 'failed' && (outcome.stop.why === 'step' || outcome.stop.why === 'gate')

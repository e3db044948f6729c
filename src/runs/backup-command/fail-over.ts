// Takes the backup in the first store that works.

import { errorMessage, findErrorSuggestion } from '../../base/errors.ts'
import type { Problem } from '../../base/findings.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { probeStore, trackStoreErrors } from '../../cluster/context/store-failures.ts'
import { getContextForStore, listStoreNames } from '../../cluster/context/stores.ts'
import type { RunResult } from '../../runs/drive.ts'

interface FailedStore extends Problem {
  readonly name: string
}

export interface StoreFailoverResult {
  /** The store that this run wrote to. */
  readonly used: string
  /** Other stores that were tried and failed. */
  readonly failedStores: readonly FailedStore[]
  /** The stores that should get a copy. */
  readonly copyTargetStores: readonly string[]
}

export interface BackupRunResult extends RunResult {
  readonly stores: StoreFailoverResult
}

/**
 * Takes the backup in the first store that works. Skips a store that fails its test or fails during the backup, for
 * example because it is full. If all fail the test, the run waits for the first one, as it would for a single store.
 * @param onlyStoreName use this store and no other
 */
export async function backUpToFirstWorkingStore(
  ctx: ClusterContext,
  onlyStoreName: string | undefined,
  takeBackup: (ctx: ClusterContext) => Promise<RunResult>,
): Promise<BackupRunResult> {
  const storeNames = onlyStoreName === undefined ? listStoreNames(ctx) : [onlyStoreName]
  const failedStores: FailedStore[] = []
  const buildFailoverResult = (used: string): StoreFailoverResult => ({
    used,
    failedStores: failedStores.filter(({ name }) => name !== used),
    copyTargetStores: storeNames.filter(name => name !== used && !failedStores.some(failed => failed.name === name)),
  })
  let lastFailedRun: { readonly runResult: RunResult; readonly name: string } | undefined
  for (const storeName of storeNames.length > 1 ? storeNames : []) {
    const { trackedCtx, failure: getStoreError } = trackStoreErrors(getContextForStore(ctx, storeName))
    let storeError = await probeStore(trackedCtx)
    if (!storeError) {
      const runResult = await takeBackup(trackedCtx)
      storeError = getStoreError()
      if (!storeError || !hasFailedByItself(runResult)) return { ...runResult, stores: buildFailoverResult(storeName) }
      lastFailedRun = { runResult, name: storeName }
    }
    failedStores.push({
      name: storeName,
      message: errorMessage(storeError),
      suggestion: findErrorSuggestion(storeError),
    })
  }
  if (lastFailedRun) return { ...lastFailedRun.runResult, stores: buildFailoverResult(lastFailedRun.name) }
  const [firstStoreName = ''] = storeNames
  const runResult = await takeBackup(getContextForStore(ctx, firstStoreName))
  // If the first store has recovered, the others may have too.
  if (runResult.outcome.run === 'finished') failedStores.length = 0
  return { ...runResult, stores: buildFailoverResult(firstStoreName) }
}

const hasFailedByItself = ({ outcome }: RunResult): boolean =>
  outcome.run === 'failed' && (outcome.stop.why === 'step' || outcome.stop.why === 'gate')

// Makes sure that a run uses the store and the backup that its plan names.

import { OperationError } from '../../base/errors.ts'
import type { Store } from '../../store/store.ts'
import type { ClusterContext } from './cluster-context.ts'
import { getContextForStore, listCopyStoreNames } from './stores.ts'

export async function openStoreNamedInPlan(ctx: ClusterContext, plannedStoreLocation: string): Promise<Store> {
  const currentStore = await ctx.store()
  if (currentStore.where === plannedStoreLocation) return currentStore
  for (const copyStoreName of listCopyStoreNames(ctx)) {
    const copyStore = await getContextForStore(ctx, copyStoreName).store()
    if (copyStore.where === plannedStoreLocation) return copyStore
  }
  throw new OperationError(`the plan says ${plannedStoreLocation}, the cluster file now says ${currentStore.where}`)
}

export const backupReplacedSincePlanningError = (backupName: string): Error =>
  new OperationError(`${backupName} is not the one that was shown: it was replaced`)

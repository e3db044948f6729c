// Makes sure that a run uses the store and the backup that its plan names.

import { OperationError } from '../../base/errors.ts'
import type { Store } from '../../store/store.ts'
import type { ClusterContext } from './cluster-context.ts'
import { getContextForStore, listCopyStoreNames } from './stores.ts'

export async function openStoreNamedInPlan(ctx: ClusterContext, plannedLocation: string): Promise<Store> {
  const store = await ctx.store()
  if (store.where === plannedLocation) return store
  for (const name of listCopyStoreNames(ctx)) {
    const copy = await getContextForStore(ctx, name).store()
    if (copy.where === plannedLocation) return copy
  }
  throw new OperationError(`the plan says ${plannedLocation}, the cluster file now says ${store.where}`)
}

export const backupReplacedSincePlanningError = (backup: string): Error =>
  new OperationError(`${backup} is not the one that was shown: it was replaced`)

// Cancels abandoned uploads, which are invisible but take space.

import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { openStoreNamedInPlan } from '../../cluster/context/planned-store.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { BackupListing } from '../../store/catalog.ts'
import type { ClusterNameAndId } from '../../store/read-manifest.ts'
import type { Store } from '../../store/store.ts'

export const discardUploadsHandler: ActionHandler<'discard-uploads'> = {
  probe: async (action, ctx) => ((await findStaleUploads(action, ctx)).length > 0 ? 'absent' : 'in-place'),

  async perform(action, ctx) {
    const staleUploads = await findStaleUploads(action, ctx)
    for (const { discard } of staleUploads) await discard()
    return `${staleUploads.length} cancelled`
  },
}

/** Returns the unfinished uploads that are not part of an incomplete backup: retried parts, or verification records. */
export async function findUploadsOutsideIncompleteBackups(
  store: Store,
  cluster: ClusterNameAndId,
  { leftovers }: Pick<BackupListing, 'leftovers'>,
): Promise<readonly { readonly key: string; readonly since: Date }[]> {
  const incompleteBackupNames = new Set(leftovers.map(({ backup }) => backup))
  return (await Array.fromAsync(store.unfinished(`${cluster.name}/`))).filter(
    ({ key }) => !incompleteBackupNames.has(key.split('/')[1] ?? ''),
  )
}

/** Returns the uploads that the plan names and that have not been written to since. */
async function findStaleUploads(
  { keys, olderThan: minSeconds, store: storeLocation }: ActionOf<'discard-uploads'>,
  ctx: ClusterContext,
) {
  const store = await openStoreNamedInPlan(ctx, storeLocation)
  const openUploads = await Array.fromAsync(store.unfinished(`${ctx.file.cluster.name}/`))
  return openUploads.filter(({ key, since }) => keys.includes(key) && Date.now() - since.getTime() >= minSeconds * 1000)
}

// Says that a bucket with versions may still have the backups that it no longer lists.
import type { Store } from './store.ts'

export interface DeletedBackupsHint {
  readonly says: string
  readonly next: string
}

/** For a store that lacks backups. Undefined if it keeps no old versions, or does not answer. */
export async function findDeletedBackupsHint(store: Store): Promise<DeletedBackupsHint | undefined> {
  if (!(await store.staysAfterRemoval().catch(() => undefined))) return undefined
  return {
    says: 'Deleted backups may still be in the bucket, as old versions.',
    next: 'if backups were deleted, undelete them: see runbooks/stores.md, "Undeleting backups"',
  }
}

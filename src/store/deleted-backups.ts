// Hints that a versioned bucket may still hold the backups that it no longer lists.
import type { ActionableProblem } from '../base/findings.ts'
import type { Store } from './store.ts'

/**
 * Returns the hint for a store that lacks backups. Undefined if the store keeps no old versions, or does not answer.
 */
export async function findVersionedBucketUndeleteHint(store: Store): Promise<ActionableProblem | undefined> {
  if (!(await store.staysAfterRemoval().catch(() => undefined))) return undefined
  return {
    message: 'Deleted backups may still be in the bucket, as old versions.',
    suggestion:
      'if backups were deleted, undelete them: see "Undeleting backups" in runbooks/manual/reference/stores.md',
  }
}

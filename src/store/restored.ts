// Records beside a backup that a restore has read it. Only its time in the store counts, and it only keeps: so it needs no signature.
import { restoredKey } from './backups.ts'
import { once } from './bytes.ts'
import type { Store } from './store.ts'

export const daysKeptAfterRestore = 30

/** @throws StoreError */
export async function recordRestore(store: Store, cluster: string, backup: string, only: string): Promise<void> {
  const record = { format: 'dcosctl-restored', version: 1, backup, only, at: new Date().toISOString() }
  await store.put(restoredKey(cluster, backup), once(Buffer.from(`${JSON.stringify(record, undefined, 2)}\n`)))
}

// Verifies a backup that prune or copy found damaged, so that the damage is recorded for every other command.

import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { Store } from '../../store/store.ts'

/**
 * Verifies the backup and records the result. Like `verify`, it creates a signing key if there is none, because nobody
 * trusts an unsigned record.
 * @throws StoreError
 */
export async function verifyBackupToRecordDamage(ctx: ClusterContext, store: Store, backupName: string): Promise<void> {
  if ((await ctx.signing.ownOrNewKey()).kind !== 'usable') return
  const { verifyAndRecordBackup } = await import('./verify-one.ts')
  const verifyRequest = { identity: undefined, drillNode: undefined, zookeeperHome: undefined, record: true }
  await verifyAndRecordBackup(ctx, store, backupName, { ...verifyRequest, level: 'stored' }, () => {})
}

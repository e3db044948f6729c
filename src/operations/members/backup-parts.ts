// The backup that a plan takes before it changes the members.

import { basename } from 'node:path/posix'
import { buildEnsembleBackupPlan } from '../../../runbooks/backup.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { discoverEnsembleFacts } from '../../cluster/discovery/zookeeper/ensemble.ts'

/** Returns the parts of a backup for another plan, without their stage's prefix, which they get again. */
export async function planEnsembleBackupParts(
  ctx: ClusterContext,
  backupOptions: { readonly purpose?: 'before-upgrade' } = {},
) {
  const backupPlan = buildEnsembleBackupPlan(
    await discoverEnsembleFacts(ctx, 'files'),
    { store: (await ctx.store()).where, encryption: ctx.file.encryption ?? 'none', method: 'files', ...backupOptions },
    getGateTimeouts(ctx.file).cluster,
  )
  return (backupPlan.stages.at(-1)?.parts ?? []).map(backupPart => ({ ...backupPart, id: basename(backupPart.id) }))
}

// Plans `backup sign`.
import { buildSignOneBackupPlan } from '../../../runbooks/sign-or-remove-backups.ts'
import { DcosctlError } from '../../base/errors.ts'
import { createProgressLine } from '../../base/text/progress-line.ts'
import { whoami } from '../../cli/whoami.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { manifestDigest } from '../../store/manifest.ts'
import { checkBackupSignature } from '../../store/signed.ts'
import { ensureSigningKey } from '../create/signature-notes.ts'
import { loadBackupManifest } from '../read/find-backup.ts'
import { verifyAndRecordBackup } from '../verify/verify-one.ts'
import { backupDamageError, formatVerification } from '../verify/verify-text.ts'

/**
 * Plans to sign one backup. Verifies it first, because a signature vouches for every byte.
 * @returns undefined if it is already signed
 * @throws DcosctlError CHECK_FAILED if it differs from its manifest
 */
export async function planSignBackup(
  ctx: ClusterContext,
  named: string,
  { reason, identity }: { readonly reason: string; readonly identity: string | undefined },
  notify: (text: string) => void,
): Promise<DcosPlan | undefined> {
  const store = await ctx.store()
  const { cluster } = ctx.file
  const manifest = await loadBackupManifest(ctx, named)
  const { backup } = manifest
  const signed = await checkBackupSignature(store, cluster.name, manifest, await ctx.signing.trusted())
  if (signed.by === 'trusted') return undefined
  await ensureSigningKey(ctx, notify)
  const line = createProgressLine(process.stderr)
  const request = { level: 'decoded', identity, drillOn: undefined, zookeeperHome: undefined, record: true } as const
  const result = await verifyAndRecordBackup(ctx, store, backup, request, line.show).finally(() => line.close())
  const error = backupDamageError(store.where, [result])
  if (error) throw error
  notify(formatVerification(result))
  const digest = manifestDigest(manifest)
  if (result.manifest === undefined || manifestDigest(result.manifest) !== digest) {
    throw new DcosctlError('REFUSED', {
      what: `Somebody replaced ${backup} while it was verified.`,
      state: 'Nothing was signed.',
    })
  }
  return buildSignOneBackupPlan({ store: store.where, cluster, backup, manifest: digest, by: whoami().user, reason })
}

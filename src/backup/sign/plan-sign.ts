// Plans `backup sign`.
import { signBackupPlan } from '../../../runbooks/one-backup.ts'
import { DcosctlError } from '../../base/errors.ts'
import { progressLine } from '../../base/text/progress-line.ts'
import { whoami } from '../../cli/whoami.ts'
import type { World } from '../../cluster/context/world.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { manifestDigest } from '../../store/manifest.ts'
import { whoSigned } from '../../store/signed.ts'
import { prepareSignature } from '../create/signature-notes.ts'
import { readableBackup } from '../read/find-backup.ts'
import { verifyOne } from '../verify/verify-one.ts'
import { damageError, verificationText } from '../verify/verify-text.ts'

type Tell = (text: string) => void

/**
 * Verifies the backup first, because a signature vouches for every byte.
 * @returns undefined if it is already signed
 * @throws DcosctlError CHECK_FAILED if it differs from its manifest
 */
export async function planSign(
  world: World,
  named: string,
  { reason, identity }: { readonly reason: string; readonly identity: string | undefined },
  tell: Tell,
): Promise<DcosPlan | undefined> {
  const store = await world.store()
  const { cluster } = world.file
  const manifest = await readableBackup(world, named)
  const { backup } = manifest
  const signed = await whoSigned(store, cluster.name, manifest, await world.signing.trusted())
  if (signed.by === 'trusted') return undefined
  await prepareSignature(world, tell)
  const line = progressLine(process.stderr)
  const asked = { level: 'decoded', identity, drillOn: undefined, zookeeperHome: undefined, record: true } as const
  const found = await verifyOne(world, store, backup, asked, line.show).finally(() => line.close())
  const trouble = damageError(store.where, [found])
  if (trouble) throw trouble
  tell(verificationText(found))
  const digest = manifestDigest(manifest)
  if (found.manifest === undefined || manifestDigest(found.manifest) !== digest) {
    throw new DcosctlError('REFUSED', {
      what: `Somebody replaced ${backup} while it was verified.`,
      state: 'Nothing was signed.',
    })
  }
  return signBackupPlan({ store: store.where, cluster, backup, manifest: digest, by: whoami().user, reason })
}

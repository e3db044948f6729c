// Plans `backup sign`.
import { signBackupPlan } from '../../runbooks/one-backup.ts'
import { readableBackup } from '../backup/find-backup.ts'
import { prepareSignature } from '../backup/signature-notes.ts'
import { DcosctlError } from '../base/errors.ts'
import { whoami } from '../cli/whoami.ts'
import { progressLine } from '../output/progress-line.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { manifestDigest } from '../store/manifest.ts'
import { whoSigned } from '../store/signed.ts'
import type { World } from '../world/world.ts'
import { verifyOne } from './verify-one.ts'
import { damageError, verificationText } from './verify-text.ts'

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

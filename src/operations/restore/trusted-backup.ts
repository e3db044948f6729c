// Finds the backup to restore, and refuses it unless it can be trusted.

import { readableBackup } from '../../backup/read/find-backup.ts'
import { DcosctlError } from '../../base/errors.ts'
import type { World } from '../../cluster/context/world.ts'
import type { Acceptance } from '../../plan/types.ts'
import type { Manifest } from '../../store/manifest.ts'
import { type Signed, saySigned, whoSigned } from '../../store/signed.ts'
import { acceptUnhealthyMaster } from './zookeeper/who-can-fill.ts'

interface Risk {
  /** The value of `--accept`. */
  readonly accept: string
  readonly says: string
}

const acceptable = ['unsigned-backup', 'unknown-signer', 'bad-signature', 'plain-backup', acceptUnhealthyMaster]

/** Undefined if all of them exist. Others have no effect; 0.1.0 took them without a word. */
export function sayUnknownRisks(accept: readonly string[]): string | undefined {
  const unknown = accept.filter(name => !acceptable.includes(name))
  if (unknown.length === 0) return undefined
  return `There is no risk called ${unknown.join(' or ')}: this --accept has no effect. Risks are ${acceptable.join(', ')}.`
}

interface Trusted {
  readonly manifest: Manifest
  /** Only what this backup really lacks goes into the plan. */
  readonly accepted: readonly Acceptance[]
}

/** @throws DcosctlError CHECK_FAILED if it can't be read, REFUSED if you must accept a risk */
export async function trustedBackup(world: World, named: string, accepted: readonly Acceptance[]): Promise<Trusted> {
  const { cluster } = world.file
  const store = await world.store()
  const manifest = await readableBackup(world, named)
  const signed = await whoSigned(store, cluster.name, manifest, await world.signing.trusted())
  const lacks = [...risksOf(signed), ...(lacksEncryption(world.file, manifest) ? [plain] : [])]
  const refused = lacks.filter(({ accept }) => !accepted.some(({ what }) => what === accept))
  if (refused.length === 0)
    return { manifest, accepted: accepted.filter(({ what }) => lacks.some(({ accept }) => accept === what)) }
  const flags = refused.map(({ accept }) => `--accept ${accept}`).join(' ')
  throw new DcosctlError('REFUSED', {
    what: `${manifest.backup} can't be trusted: ${refused.map(({ says }) => says).join('; ')}.`,
    state: `Nothing was changed. Anybody who can write to ${store.where} can make or change backups there.`,
    next: [
      ...(signed.by === 'trusted'
        ? []
        : [`if you know that it is yours, sign it:  dcosctl backup sign ${manifest.backup} --reason '…'`]),
      `or accept it for this restore:  ${flags} --reason '…'`,
    ],
  })
}

function risksOf(signed: Signed): readonly Risk[] {
  if (signed.by === 'trusted') return []
  return [{ accept: signed.by === 'nobody' ? 'unsigned-backup' : signed.by, says: `it is ${saySigned(signed)}` }]
}

const plain: Risk = { accept: 'plain-backup', says: 'it is not encrypted, and the cluster file requires encryption' }

export const lacksEncryption = ({ encryption = 'none' }: World['file'], manifest: Manifest): boolean =>
  encryption !== 'none' && isPlain(manifest)

/** Look at the objects too, because a manifest's own claim may be forged. */
const isPlain = ({ encryption, objects }: Manifest): boolean =>
  encryption === 'none' || objects.some(({ name }) => !name.endsWith('.age'))

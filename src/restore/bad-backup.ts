// Explains why a backup can't be restored, and suggests one that can.

import { objectsFor, restorable } from '../backup/restorable.ts'
import { DcosctlError } from '../base/errors.ts'
import { toOperatorError } from '../cli/operator-error.ts'
import type { MadeFrom } from '../plan/types.ts'
import { quoteIfNeeded } from '../ssh/quote.ts'
import type { Manifest } from '../store/manifest.ts'
import { WrongIdentity } from '../store/open-object.ts'
import { StoreError } from '../store/store.ts'
import { type DamagedObject, damagedAmong } from '../store/verify-backup.ts'
import { versionsNow } from '../survey/dcos-versions.ts'
import { newestBackup } from '../survey/newest-backup.ts'
import { withOtherStores } from '../world/stores.ts'
import type { World } from '../world/world.ts'
import { parseOnly } from './options.ts'

type Asked = Extract<MadeFrom, { command: 'restore' }>

/**
 * Damaged bytes fail wherever they are used first, with an error of that place. So read the objects
 * again, and report damage if there is any.
 */
export async function explainFailure(world: World, asked: Asked, backup: Manifest, error: unknown): Promise<unknown> {
  if (!mayBeDamage(error)) return error
  const store = await world.store()
  const { what } = parseOnly(asked.only)
  const damaged = await damagedAmong(store, world.file.cluster.name, backup, objectsFor(backup, what))
  if (damaged.length === 0) return error
  const ending = new DcosctlError('REFUSED', {
    what: `Backup ${backup.backup} is damaged: ${damaged.map(sayDamage).join(', ')}.`,
    state: 'Nothing was changed.',
    next: [`see whether more of it is damaged:  dcosctl backup verify ${backup.backup}`],
    cause: error,
  })
  return suggestAnother(world, asked, ending, backup.backup)
}

/** Errors of the cluster have types of their own. */
function mayBeDamage(error: unknown): boolean {
  if (error instanceof WrongIdentity) return true
  if (error instanceof StoreError) return error.trouble === 'not-found' || error.trouble === 'damaged'
  if (error instanceof DcosctlError) return error.cause !== undefined
  return !(error instanceof Error && toOperatorError(error) instanceof DcosctlError)
}

const sayDamage = ({ object, fault, saw, wanted }: DamagedObject): string => {
  if (fault === 'missing') return `${object} is missing`
  return fault === 'truncated' ? `${object} was cut short (${saw} of ${wanted})` : `${object} was changed`
}

/** Suggests the newest good backup that has what you want to restore. */
export async function suggestAnother(
  world: World,
  asked: Asked,
  { code, message, state, next, cause }: DcosctlError,
  except?: string,
): Promise<unknown> {
  const { what } = parseOnly(asked.only)
  const now = await versionsNow(world)
  const unfit = (backup: Manifest) => {
    const fits = backup.backup !== except && ['yes', 'depends'].includes(restorable(backup, what, now).can)
    return fits ? undefined : { brief: 'unfit', why: `${what} can't be restored from it` }
  }
  const { newest } = await newestBackup(world, unfit)
  const other = newest
    ? `restore the newest good backup instead:  ${commandFor(asked, newest.backup)}`
    : 'there is no other good backup that this can be restored from'
  const ending = new DcosctlError(code, {
    what: message,
    next: [other, ...next],
    cause,
    ...(state === undefined ? {} : { state }),
  })
  return withOtherStores(world, asked.store, ending)
}

/** Without `--at`, because another backup has other states. */
function commandFor({ only, into, how, identity }: Asked, backup: string): string {
  const flags = [
    `--only ${quoteIfNeeded(only)}`,
    ...(how === 'merge' ? [] : [`--how ${how}`]),
    ...(into === null ? [] : [`--into ${quoteIfNeeded(into)}`]),
    ...(identity === null ? [] : [`--identity ${quoteIfNeeded(identity)}`]),
  ]
  return `dcosctl restore ${backup} ${flags.join(' ')}`
}

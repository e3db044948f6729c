// Explains why a backup can't be restored, and suggests one that can.

import { DcosctlError, ifThere } from '../../base/errors.ts'
import { toOperatorError } from '../../cli/operator-error.ts'
import { adviceFor } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import { catalogOf } from '../../cluster/discovery/newest-backup.ts'
import type { MadeFrom } from '../../plan/types.ts'
import { notes } from '../../plan/words.ts'
import { formatDamagedObject, restorableFrom } from '../../store/assessment.ts'
import { findLossesBefore, formatShrinking } from '../../store/losses-before.ts'
import type { Manifest } from '../../store/manifest.ts'
import { WrongIdentity } from '../../store/open-object.ts'
import { lacksMajority, objectsFor } from '../../store/restorable.ts'
import { StoreError } from '../../store/store.ts'
import { type DamagedObject, damagedAmong } from '../../store/verify-backup.ts'
import { findAlternatives } from './alternatives.ts'
import { parseOnly } from './options.ts'

type Asked = Extract<MadeFrom, { command: 'restore' }>

/**
 * Re-reads the backup's objects, and reports damage if there is any. Otherwise corruption shows up as an unrelated
 * error wherever the bytes are first used.
 */
export async function explainFailure(world: World, asked: Asked, backup: Manifest, error: unknown): Promise<unknown> {
  if (!mayBeDamage(error)) return error
  const store = await world.store()
  const { what } = parseOnly(asked.only)
  const damaged = await damagedAmong(store, world.file.cluster.name, backup, objectsFor(backup, what))
  return damaged.length === 0 ? error : suggestAnother(world, asked, damageError(backup, damaged, error), backup.backup)
}

const damageError = ({ backup }: Manifest, damaged: readonly DamagedObject[], cause?: unknown): DcosctlError =>
  new DcosctlError('REFUSED', {
    what: `Backup ${backup} is damaged: ${damaged.map(formatDamagedObject).join(', ')}.`,
    state: 'Nothing was changed.',
    next: [`see whether more of it is damaged:  dcosctl backup verify ${backup}`],
    cause,
  })

/**
 * Returns warnings for the plan. A failed verification only warns: the object may have been repaired since, and the
 * restore checks every byte that it reads. A key that may not list the store can still restore.
 * @throws DcosctlError REFUSED if the store has lost what this restore needs
 */
export async function requireRestorable(world: World, asked: Asked, backup: Manifest): Promise<readonly string[]> {
  const isDenied = (error: unknown) => error instanceof StoreError && error.trouble === 'denied'
  const catalog = await ifThere(catalogOf(world), isDenied)
  const entry = await catalog?.get(backup.backup)
  if (!catalog || entry?.is !== 'whole') return []
  const { what } = parseOnly(asked.only)
  const needed = objectsFor(backup, what).map(({ name }) => name)
  const lost = entry.lost.filter(({ object }) => needed.includes(object))
  // Refuse only if all needed objects are lost: one copy of the replicated logs is enough.
  if (lost.length > 0 && lost.length === needed.length)
    throw await suggestAnother(world, asked, damageError(backup, lost), backup.backup)
  // A problem with another backup must not stop the restore of this one.
  const losses = await ifThere(
    findLossesBefore(catalog, entry, world.file.checks.limits),
    error => error instanceof StoreError,
  )
  return notes(
    ...(losses ?? []).map(loss => formatShrinking(backup.backup, loss)),
    entry.problem?.kind === 'damaged' && `The backup is damaged: ${entry.problem.why}.`,
    entry.misdated !== undefined && 'The time in the name of the backup is wrong: see  dcosctl backup list',
    (what === 'zookeeper' || what === 'path') &&
      lacksMajority(backup) &&
      `The backup ${restorableFrom(entry, 'path').but ?? 'may lack data'}.`,
  )
}

/** True if the error could come from a damaged backup. Cluster errors have their own types. */
function mayBeDamage(error: unknown): boolean {
  if (error instanceof WrongIdentity) return true
  if (error instanceof StoreError) return error.trouble === 'not-found' || error.trouble === 'damaged'
  if (error instanceof DcosctlError) return error.cause !== undefined
  return !(error instanceof Error && toOperatorError(error) instanceof DcosctlError)
}

/**
 * Returns the error with suggestions of other backups to restore.
 * @param damaged the name of the backup that turned out to be damaged
 */
export async function suggestAnother(
  world: World,
  asked: Asked,
  { code, message, state, next, cause }: DcosctlError,
  damaged?: string,
): Promise<DcosctlError> {
  return new DcosctlError(code, {
    what: message.split('\n'),
    next: [...(await findAlternatives(world, asked, damaged)), ...next.map(line => adviceFor(asked.store, line))],
    cause,
    ...(state === undefined ? {} : { state }),
  })
}

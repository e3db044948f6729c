// The steps that an upgrade adds to its first backup: a second one, and copies of both.
import { randomBytes } from 'node:crypto'
import { type CopyResult, copyNewBackup, failedCopy, sayFailedCopies } from '../../backup/copy/copy.ts'
import { recordingWritten } from '../../backup/copy/lost.ts'
import { recordAwaited } from '../../backup/copy/written.ts'
import { takeBackup } from '../../backup/create/take-backup.ts'
import { planOfWay } from '../../backup/create/ways.ts'
import { because, Failed } from '../../base/errors.ts'
import { whoami } from '../../cli/whoami.ts'
import { mainStore } from '../../cluster/config/schema.ts'
import type { Does } from '../../cluster/context/does.ts'
import { plannedStore } from '../../cluster/context/planned-store.ts'
import { testStore, watchingStore } from '../../cluster/context/store-failures.ts'
import { copyNames, inStore, storeNameOf } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import { backupTime } from '../../cluster/discovery/backup-time.ts'
import { catalogOf } from '../../cluster/discovery/newest-backup.ts'
import { InDoubt } from '../../engine/errors.ts'
import type { StepContext } from '../../engine/ports.ts'
import { newRunName } from '../../engine/runs.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { ActionData, PartId } from '../../plan/types.ts'
import { runName } from '../../plan/values.ts'
import { backupFolder, deleteLeftover } from '../../store/backup-folder.ts'
import { readManifest } from '../../store/backups.ts'
import { sayGaps } from '../../store/gaps.ts'
import type { Manifest } from '../../store/manifest.ts'
import { backupProblem } from '../../store/newest-good.ts'
import { type Store, StoreError } from '../../store/store.ts'

export const takeSecondBackup: Does<'take-second-backup'> = {
  // A backup that already exists still has to be verified, so it is never `in-place`.
  async look(action, world, context) {
    const name = recordedName(context, context.part)
    if (name === undefined) return 'absent'
    const seen = await seekBackup(listPlaces(world, action, context), name)
    return seen.some(isCommitted) ? 'under-way' : 'absent'
  },

  async perform(action, world, context) {
    const places = listPlaces(world, action, context)
    const earlier = recordedName(context, context.part)
    if (earlier !== undefined) {
      const seen = await seekBackup(places, earlier)
      const kept = seen.find(isCommitted)
      if (kept) return checkBackup(world, await kept.place.store(), earlier)
      // Ignore failures: prune deletes these leftovers later.
      for (const { place } of seen.filter(({ found }) => found))
        await deleteLeftover(await place.store(), backupFolder(world.file.cluster, earlier)).catch(() => {})
    }
    const failures: string[] = []
    for (const place of places) {
      const { watched, failure } = watchingStore(place)
      try {
        const unusable = places.length > 1 && (await testStore(watched))
        if (unusable) throw unusable
        return await takeIn(watched, action, context)
      } catch (error) {
        if (places.length === 1 || !failure() || error instanceof InDoubt || context.signal.aborted) throw error
        const why = `store ${storeNameOf(place)} can't be used: ${because(error)}`
        failures.push(why)
        context.say(why)
      }
    }
    throw new Failed(failures.join('; '))
  },
}

const isCopy = (action: ActionData): action is ActionOf<'copy-backup'> => action.do === 'copy-backup'

/** Returns a context for the planned store, then one for each store that the plan copies this backup to. */
function listPlaces(world: World, { store }: ActionOf<'take-second-backup'>, context: StepContext): readonly World[] {
  const copies = (context.planned?.() ?? [])
    .filter(isCopy)
    .flatMap(({ takenBy, to }) => (takenBy === context.part ? to : []))
  return [{ ...world, store: () => plannedStore(world, store) }, ...inStores(world, copies)]
}

/** Returns a context for each named store, skipping those that are no longer in the cluster file. */
const inStores = (world: World, names: readonly string[]): readonly World[] =>
  names.filter(name => copyNames(world).includes(name)).map(name => inStore(world, name))

/** Each attempt uses a new name, so two stores never hold different backups with the same name. */
async function takeIn(world: World, action: ActionOf<'take-second-backup'>, context: StepContext): Promise<string> {
  const store = await world.store()
  const planned = await planNow(world, { ...action, store: store.where })
  const name = newRunName(await backupTime(world), randomBytes(2).toString('hex'))
  await context.recordName?.(name)
  if (world.copy) await recordAwaited(world, name)
  await recordingWritten(takeBackup).perform(planned, world, { ...context, run: name })
  return checkBackup(world, store, name)
}

/** Validates the name from the journal, because it becomes a path in the store. */
const recordedName = (context: StepContext, part: PartId): string | undefined =>
  runName.optional().parse(context.nameOf?.(part))

interface Sighting {
  readonly place: World
  /** The result of reading the manifest; missing if the store failed. */
  readonly found?: Awaited<ReturnType<typeof readManifest>>
  readonly error?: StoreError
}

const isCommitted = ({ found }: Sighting): boolean => found !== undefined && ('manifest' in found || !found.missing)

/** Looks in one store after the other, until one has the backup. */
async function seekBackup(places: readonly World[], name: string): Promise<readonly Sighting[]> {
  const seen: Sighting[] = []
  for (const place of places) {
    try {
      seen.push({ place, found: await readManifest(await place.store(), place.file.cluster.name, name) })
    } catch (error) {
      if (!(error instanceof StoreError)) throw error
      seen.push({ place, error })
    }
    if (seen.some(isCommitted)) break
  }
  return seen
}

/**
 * Plans the backup again, as `dcosctl backup` would now: leaders have moved, and the new version may have more to back
 * up.
 */
async function planNow(world: World, { store, encryption }: ActionOf<'take-second-backup'>) {
  const { stages } = await planOfWay(world, { store, encryption, mayLack: true }, {}, whoami().user)
  const [action] = stages
    .flatMap(({ parts }) => parts)
    .flatMap(part => (part.kind === 'step' && part.action.do === 'take-backup' ? [part.action] : []))
  if (!action) throw new Failed('the plan of a backup has no step that takes it')
  return action
}

/**
 * Returns a summary for the journal.
 * @throws Failed unless this specific backup is good and complete
 */
async function checkBackup(world: World, store: Store, name: string): Promise<string> {
  const catalog = await catalogOf({ ...world, store: async () => store }, { now: await backupTime(world) })
  const entry = await catalog.get(name)
  if (!entry || entry.is === 'foreign') throw new Failed(`${name} is not in the store`)
  const problem = backupProblem(entry)
  if (problem || entry.is !== 'whole') throw new Failed(`${name}: ${problem?.why}`)
  if (entry.gaps.length > 0) throw new Failed(sayGaps(entry.manifest).join(' '))
  return `backup ${name}: ${entry.manifest.objects.length} objects, read back and verified`
}

export const copyBackupOfRun: Does<'copy-backup'> = {
  // It is safe to repeat, because copying skips stores that already have the backup.
  look: async () => 'absent',

  async perform({ to, takenBy }, world, context) {
    const name = takenBy === undefined ? context.run : recordedName(context, takenBy)
    if (name === undefined) return noBackup
    const seen = await seekBackup([world, ...inStores(world, takenBy === undefined ? [] : to)], name)
    const { place = world, found } = seen.find(isCommitted) ?? {}
    if (!found) {
      const error = seen.find(one => one.error)?.error
      if (!error && takenBy !== undefined) return noBackup
      throw error ?? new Failed(`${name} is not in the store`)
    }
    if (!('manifest' in found)) throw new Failed(`${name} can't be read: ${found.problem}`)
    const results = [
      ...(place === world ? [] : await copyToMain(place, found.manifest)),
      ...(await copyNewBackup(place, found.manifest, to)),
    ]
    const { what } = sayFailedCopies(results)
    if (what.length > 0) throw new Failed([...what, `It is in ${storeNameOf(place)}.`].join(' '))
    return `backup ${name}`
  },
}

/** The main store failed a moment ago, so test it before copying. */
async function copyToMain(source: World, manifest: Manifest): Promise<readonly CopyResult[]> {
  const error = await testStore(inStore(source, mainStore))
  return error
    ? [{ ...failedCopy(mainStore, error), backup: manifest.backup }]
    : copyNewBackup(source, manifest, [mainStore])
}

/** This is not an error: the step that failed to take the backup has already warned. */
const noBackup = 'there is no backup to copy'

// The steps that an upgrade adds to its first backup: a second one, and copies of both.
import { randomBytes } from 'node:crypto'
import { takeBackup } from '../backup/take-backup.ts'
import { planOfWay } from '../backup/ways.ts'
import { Failed } from '../base/errors.ts'
import { whoami } from '../cli/whoami.ts'
import { copyNewBackup, sayFailedCopies } from '../copies/copy.ts'
import { recordingWritten } from '../copies/lost.ts'
import type { StepContext } from '../engine/ports.ts'
import { newRunName } from '../engine/runs.ts'
import type { ActionOf } from '../plan/actions.ts'
import type { PartId } from '../plan/types.ts'
import { runName } from '../plan/values.ts'
import { backupFolder, deleteLeftover } from '../store/backup-folder.ts'
import { readManifest } from '../store/backups.ts'
import { sayGaps } from '../store/gaps.ts'
import { backupProblem } from '../store/newest-good.ts'
import type { Store } from '../store/store.ts'
import { backupTime } from '../survey/backup-time.ts'
import { catalogOf } from '../survey/newest-backup.ts'
import type { Does } from '../world/does.ts'
import { plannedStore } from '../world/planned-store.ts'
import type { World } from '../world/world.ts'

export const takeSecondBackup: Does<'take-second-backup'> = {
  // One that is there still has to be checked.
  async look({ store }, world, context) {
    const name = recordedName(context, context.part)
    return name !== undefined && (await isCommitted(world, await plannedStore(world, store), name))
      ? 'under-way'
      : 'absent'
  },

  async perform(action, world, context) {
    const store = await plannedStore(world, action.store)
    const earlier = recordedName(context, context.part)
    if (earlier !== undefined) {
      if (await isCommitted(world, store, earlier)) return checkBackup(world, store, earlier)
      await deleteLeftover(store, backupFolder(world.file.cluster, earlier))
    }
    const planned = await planNow(world, action)
    const name = newRunName(await backupTime(world), randomBytes(2).toString('hex'))
    await context.recordName?.(name)
    await recordingWritten(takeBackup).perform(planned, world, { ...context, run: name })
    return checkBackup(world, store, name)
  },
}

/** A journal is data, and the name becomes a path in the store. */
const recordedName = (context: StepContext, part: PartId): string | undefined =>
  runName.optional().parse(context.nameOf?.(part))

async function isCommitted({ file }: World, store: Store, name: string): Promise<boolean> {
  const seen = await readManifest(store, file.cluster.name, name)
  return 'manifest' in seen || !seen.missing
}

/** As `dcosctl backup` would now: leaders have moved, and the new version may have more to back up. */
async function planNow(world: World, { store, encryption }: ActionOf<'take-second-backup'>) {
  const { stages } = await planOfWay(world, { store, encryption, mayLack: true }, {}, whoami().user)
  const [action] = stages
    .flatMap(({ parts }) => parts)
    .flatMap(part => (part.kind === 'step' && part.action.do === 'take-backup' ? [part.action] : []))
  if (!action) throw new Failed('the plan of a backup has no step that takes it')
  return action
}

/** Returns the evidence. @throws Failed unless this very backup is good and complete */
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
  // Copying leaves out a store that has the backup.
  look: async () => 'absent',

  async perform({ to, takenBy }, world, context) {
    const name = takenBy === undefined ? context.run : recordedName(context, takenBy)
    if (name === undefined) return noBackup
    const seen = await readManifest(await world.store(), world.file.cluster.name, name)
    if (!('manifest' in seen)) {
      if (seen.missing && takenBy !== undefined) return noBackup
      throw new Failed(`${name} can't be read: ${seen.problem}`)
    }
    const { what } = sayFailedCopies(await copyNewBackup(world, seen.manifest, to))
    if (what.length > 0) throw new Failed(what.join(' '))
    return `backup ${name}`
  },
}

/** The step that failed to take it has its own warning. */
const noBackup = 'there is no backup to copy'

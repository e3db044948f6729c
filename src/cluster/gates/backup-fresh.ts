// Checks that a good backup is recent enough. During a run, it must be the run's own backup or a later one.

import type { Verdict } from '../../plan/types.ts'
import type { AssessedBackup, Catalog } from '../../store/catalog.ts'
import { backupProblem, findNewestGood } from '../../store/newest-good.ts'
import { datedByName, oldestFirst } from '../../store/order.ts'
import { sayDuration } from '../config/duration.ts'
import type { World } from '../context/world.ts'
import { backupTime } from '../discovery/backup-time.ts'
import { catalogOf } from '../discovery/newest-backup.ts'
import type { Ask } from './checker.ts'

/** If two machines' clocks differ by more than this, the age of a backup can't be determined. */
const maxSkewSeconds = 300

export const backupFresh: Ask<'backup-fresh'> = async ({ atMost }, world, _signal, _again, state) =>
  state?.run === undefined ? judgeNewest(world, atMost) : judgeOwnBackup(world, state.run, atMost)

async function judgeNewest(world: World, atMostSeconds: number): Promise<Verdict> {
  const { newest, passedOver } = await findNewestGood(await catalogOf(world))
  const hasKey = (await world.signing.ownKey()).is === 'usable'
  const found = passedOver.flatMap(({ assessed }) => assessed ?? []).find(one => isOursUnsigned(one, hasKey)) ?? newest
  const [first] = passedOver
  const none = first ? `no backup that counts; ${first.backup}: ${first.why}` : 'no backup'
  return judgeAge(found ?? none, atMostSeconds, new Date())
}

/** After a long pause, a run accepts a backup taken in the meantime, but never one from before its own. */
async function judgeOwnBackup(world: World, backup: string, atMostSeconds: number): Promise<Verdict> {
  const now = await backupTime(world)
  const catalog = await catalogOf(world, { now })
  const own = await findOwn(catalog, backup, (await world.signing.ownKey()).is === 'usable')
  const verdict = judgeAge(own, atMostSeconds, now)
  if (verdict.well) return verdict
  const { newest } = await findNewestGood(catalog)
  const isLater = newest && oldestFirst(newest, typeof own === 'string' ? datedByName(backup) : own) > 0
  return isLater ? judgeAge(newest, atMostSeconds, now) : verdict
}

/**
 * Returns the run's backup, or why it does not count. A backup that the store dates differently still counts, since it
 * can be restored; `backup` reports the mismatch afterwards.
 */
async function findOwn(catalog: Catalog, backup: string, hasKey: boolean): Promise<AssessedBackup | string> {
  const entry = await catalog.get(backup)
  if (!entry || entry.is === 'foreign') return `${backup} is not in the store`
  const problem = backupProblem(entry)
  if (entry.is === 'whole' && problem?.kind === 'dated-in-future')
    return { ...entry, finished: entry.manifest.finished }
  if (entry.is === 'whole' && (!problem || isOursUnsigned(entry, hasKey))) return entry
  return `${backup}: ${problem?.why}`
}

/** Accepts an unsigned backup if we have no usable key, since ours are then unsigned. */
const isOursUnsigned = ({ problem, manifest }: AssessedBackup, hasKey: boolean): boolean =>
  !hasKey && problem?.kind === 'untrusted' && manifest.levels.stored

/** @param found the backup, or the reason why there is none */
function judgeAge(found: AssessedBackup | string, atMostSeconds: number, now: Date): Verdict {
  const wanted = `a verified backup at most ${sayDuration(atMostSeconds)} old`
  const remedy = 'take a backup:  dcosctl backup'
  if (typeof found === 'string') return { well: false, saw: found, wanted, remedy }
  const { backup, finished, manifest, signed } = found
  const age = (now.getTime() - Date.parse(finished)) / 1000
  if (age < -maxSkewSeconds) {
    const ahead = `${backup} is from ${sayDuration(-age)} in the future: a clock was wrong, or this host's is`
    return { well: false, saw: ahead, wanted, remedy: 'compare the clocks of the machines that take backups' }
  }
  if (age > atMostSeconds) return { well: false, saw: `${backup} is ${sayDuration(age)} old`, wanted, remedy }
  const saw = `${backup}, ${manifest.objects.length} objects${signed.by === 'trusted' ? '' : ', NOT SIGNED'}`
  return { well: true, saw, wanted }
}

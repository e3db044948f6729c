// Takes a backup as cron and people ask for it: waits for its turn, and notifies everyone of the end.
import { setTimeout as pause } from 'node:timers/promises'
import { planBackup } from '../../backup/plan.ts'
import { prepareSignature } from '../../backup/signature-notes.ts'
import type { WayFlags } from '../../backup/ways.ts'
import type { DcosctlError } from '../../base/errors.ts'
import type { ClusterFile } from '../../config/schema.ts'
import { withWorldOf } from '../../lock/with-world.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { abandonCrashedBackups } from '../../runs/abandon-crashed-backups.ts'
import type { RunFlags, RunResult } from '../../runs/drive.ts'
import { retryIfLockWasLost } from '../../runs/retry-lost-lock.ts'
import { startRun } from '../../runs/start.ts'
import { refuseWhileBusyIn, whenNotBusy } from '../../runs/when-not-busy.ts'
import { listBackups } from '../../store/backups.ts'
import { type NightFlags, startsAfter, whenBusy } from './options.ts'
import { refuseWhatNeedsAPerson } from './unattended.ts'
import { type Watching, withNotifications } from './watch.ts'

interface BackupFlags extends WayFlags, NightFlags, RunFlags {
  readonly unattended: boolean
}

/** Also tries what an unattended backup needs: its keys and the store. */
export async function planOnly(
  file: ClusterFile,
  flags: BackupFlags,
  environment: NodeJS.ProcessEnv,
): Promise<DcosPlan> {
  // A schedule is tried with its own flags: wrong ones are refused now, not at night.
  whenBusy(flags)
  startsAfter(flags, file.cluster.id)
  if (flags.unattended) await refuseWhatNeedsAPerson(file, environment)
  return withWorldOf(file, async world => {
    const plan = await planBackup(world, flags)
    if (flags.unattended) await listBackups(await world.store(), file.cluster)
    return plan
  })
}

/** @throws the error of a backup that never began */
export async function backUpAndNotify(
  watching: Watching,
  flags: BackupFlags,
): Promise<{ readonly left: RunResult; readonly ending: DcosctlError | undefined }> {
  const { file, environment, complain } = watching
  const busy = whenBusy(flags)
  await pause(startsAfter(flags, file.cluster.id) * 1000)
  const watched = await withNotifications(watching, async begin => {
    if (flags.unattended) await refuseWhatNeedsAPerson(file, environment)
    return withWorldOf(file, async world => {
      await abandonCrashedBackups(world)
      const take = async () => {
        begin()
        const plan = await planBackup(world, flags)
        await prepareSignature(world, complain, { isQuiet: flags.unattended })
        return startRun(world, plan, flags)
      }
      return retryIfLockWasLost(() => whenNotBusy(busy, refuseWhileBusyIn(world), take))
    })
  })
  if (!watched.left) throw watched.ending
  return watched
}

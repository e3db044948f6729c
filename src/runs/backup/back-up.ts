// Runs a backup for cron or a user: waits for its turn, and sends notifications about the result.

import { setTimeout as pause } from 'node:timers/promises'
import { type Disagreement, findDisagreement } from '../../backup/create/disagreement.ts'
import { planBackup } from '../../backup/create/plan.ts'
import { prepareSignature } from '../../backup/create/signature-notes.ts'
import type { WayFlags } from '../../backup/create/ways.ts'
import { because, DcosctlError, remedyOf } from '../../base/errors.ts'
import type { Report } from '../../cli/base-command.ts'
import { requireRecipients } from '../../cluster/config/age-recipient.ts'
import { clusterFilePlaces, loadClusterFile } from '../../cluster/config/load.ts'
import { type ClusterFile, mainStore } from '../../cluster/config/schema.ts'
import type { ConfigFlag } from '../../cluster/context/open-store.ts'
import { copyNames, inStore, requireStoreName, storeNames } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import { catalogOf } from '../../cluster/discovery/newest-backup.ts'
import { withWorldOf } from '../../cluster/open.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { planJson } from '../../plan/plan-json.ts'
import { planText } from '../../plan/text.ts'
import { abandonCrashedBackups } from '../../runs/abandon-crashed-backups.ts'
import type { RunFlags } from '../../runs/drive.ts'
import { type RunEnding, reportRun } from '../../runs/report.ts'
import { retryIfLockWasLost } from '../../runs/retry-lost-lock.ts'
import { startRun } from '../../runs/start.ts'
import { refuseWhileBusyIn, whenNotBusy } from '../../runs/when-not-busy.ts'
import { inFirstWorkingStore } from './fail-over.ts'
import { isQuietRun, type NightFlags, startsAfter, whenBusy } from './options.ts'
import { refuseWhatNeedsAPerson } from './unattended.ts'
import { type WatchedRun, type Watching, withNotifications } from './watch.ts'

interface BackupFlags extends WayFlags, NightFlags, RunFlags, ConfigFlag {
  readonly unattended: boolean
  readonly plan: boolean
  readonly store?: string | undefined
}

interface BackupEnding extends RunEnding {
  readonly store: string
  /** Set only if ZooKeeper's members had different data. */
  readonly disagreement?: Disagreement
}

/**
 * Implements `dcosctl backup`.
 * @param saveMeasurements called after an unattended backup
 */
export async function backUpAsAsked(
  flags: BackupFlags,
  complain: (line: string) => void,
  keepNumbers: (world: World) => Promise<void>,
): Promise<Report<BackupEnding | ReturnType<typeof planJson>>> {
  const environment = process.env
  const { file, path, warnings } = await loadClusterFile(clusterFilePlaces(flags.config, environment, process.cwd()))
  // Every other command prints these warnings, so they need not trigger a mail from cron.
  if (!flags.unattended) warnings.forEach(complain)
  if (flags.store !== undefined) requireStoreName({ file }, flags.store)
  if (flags.plan) {
    const plan = await planOnly(file, flags, environment)
    return { text: planText(plan), json: planJson(plan), ending: undefined }
  }
  const quiet = isQuietRun(flags)
  const watching = { file, configPath: path, environment, skipBeside: flags.unattended, complain }
  const { left: result, ending, own } = await backUpAndNotify(watching, { ...flags, quiet })
  // The backup is stored and the notifications are sent, so a failure here loses only the measurements.
  if (flags.unattended)
    await withWorldOf(file, keepNumbers).catch(error =>
      complain(`The numbers for dcosctl check --since could not be saved: ${because(error)}.`),
    )
  const { text, json } = reportRun(result)
  const { used = mainStore, others = [] } = result.stores ?? {}
  const copied = others.map(name => `Copied to ${name}.`)
  const disagreement = own && findDisagreement(own.manifest)
  return {
    text: quiet ? '' : [text, ...copied].join('\n'),
    json: { ...json, store: used, ...(disagreement && { disagreement }) },
    ending,
  }
}

/** Builds the plan, and tests the keys and stores that an unattended backup needs. */
async function planOnly(file: ClusterFile, flags: BackupFlags, environment: NodeJS.ProcessEnv): Promise<DcosPlan> {
  // Validate the flags now, so that a schedule with bad ones fails when it is tried out, not at night.
  whenBusy(flags)
  startsAfter(flags, file.cluster.id)
  requireRecipients(file)
  if (flags.unattended) await refuseWhatNeedsAPerson(file, environment)
  return withWorldOf(file, async world => {
    const plan = await planBackup(inStore(world, flags.store), flags)
    if (flags.store !== undefined) return plan
    if (flags.unattended) for (const name of storeNames(world)) await (await catalogOf(inStore(world, name))).all()
    return { ...plan, notes: [...plan.notes, ...copyNames(world).map(name => `Afterwards it is copied to ${name}.`)] }
  })
}

/** @throws the error of a backup that never began */
async function backUpAndNotify(watching: Watching, flags: BackupFlags): Promise<WatchedRun> {
  const { file, environment, complain } = watching
  const busy = whenBusy(flags)
  await pause(startsAfter(flags, file.cluster.id) * 1000)
  const watched = await withNotifications(watching, async begin => {
    requireRecipients(file)
    if (flags.unattended) await refuseWhatNeedsAPerson(file, environment)
    return withWorldOf(file, async world => {
      const hasOneStore = flags.store !== undefined || copyNames(world).length === 0
      if (!flags.unattended && hasOneStore) await requireCredentials(inStore(world, flags.store))
      await abandonCrashedBackups(world)
      const takeIn = async (one: World) => {
        const plan = await planBackup(one, flags)
        await prepareSignature(one, complain, { isQuiet: flags.unattended })
        return startRun(one, plan, flags)
      }
      const take = () => {
        begin()
        return inFirstWorkingStore(world, flags.store, takeIn)
      }
      return retryIfLockWasLost(() => whenNotBusy(busy, refuseWhileBusyIn(world), take))
    })
  })
  if (!watched.left) throw watched.ending
  return watched
}

/**
 * Fails fast on missing credentials. The run would retry for minutes, which only helps unattended backups, whose
 * credential source may come back.
 */
async function requireCredentials(world: World): Promise<void> {
  await (await world.store()).requireCredentials?.().catch((cause: unknown) => {
    const next = [remedyOf(cause) ?? []].flat()
    throw new DcosctlError('FAILED', { what: `${because(cause)}.`, state: 'No backup was taken.', next, cause })
  })
}

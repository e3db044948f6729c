// Takes one backup, from the delay of its start to its notifications.

import type { BackupMethodFlags } from '../../backup/create/backup-method.ts'
import { planBackup } from '../../backup/create/plan.ts'
import { ensureSigningKey } from '../../backup/create/signature-notes.ts'
import type { BackupWarnings, Warn } from '../../backup/create/warnings.ts'
import { DcosctlError, errorMessage, findErrorSuggestion } from '../../base/errors.ts'
import { trackWait } from '../../base/text/pending-waits.ts'
import { writeStderr } from '../../base/text/terminal.ts'
import type { ConfigFlag } from '../../cli/load-config.ts'
import { withClusterFromFile } from '../../cli/open-cluster.ts'
import { ZooKeeperError } from '../../clients/zookeeper/session/errors.ts'
import { assertValidRecipients } from '../../cluster/config/age-recipient.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import type { ContextCache } from '../../cluster/context/cache.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { toUserFacingError } from '../../cluster/context/operator-error.ts'
import { getContextForStore, listCopyStoreNames, listStoreNames } from '../../cluster/context/stores.ts'
import { reuseZookeeperSession } from '../../cluster/discovery/zookeeper/zookeeper-session.ts'
import { getRunsFolder, listRuns } from '../../engine/runs.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { addNotes } from '../../plan/notes.ts'
import { listBackupFolders } from '../../store/folders.ts'
import { abandonCrashedBackups } from '../abandon-crashed-backups.ts'
import type { RunDisplayFlags, RunResult } from '../drive.ts'
import { pauseUntilSignal } from '../interruption.ts'
import { askFirstChecks, type Blocker, formatPlanReadiness } from '../readiness.ts'
import { startRun } from '../start.ts'
import { expireBackupRuns } from './expire-runs.ts'
import { type BackupRunResult, backUpToFirstWorkingStore } from './fail-over.ts'
import { type BackupNotifier, type BackupNotifyOptions, openBackupNotifier } from './notify-result.ts'
import { getStartDelaySeconds, parseBusyPolicy, type ScheduledBackupOptions } from './options.ts'
import { assessAndCopyBackup, type BackupOutcome } from './shortfall.ts'
import { findLocalProblems, tryScheduledBackup, tryUpkeep } from './trial.ts'
import { assertCanRunUnattended, findUnreadableFailureAddresses } from './unattended.ts'
import { createNoActiveRunAssertion, runWhenNotBusy } from './when-not-busy.ts'

export interface BackupCommandOptions extends BackupMethodFlags, ScheduledBackupOptions, RunDisplayFlags, ConfigFlag {
  readonly unattended: boolean
  readonly plan: boolean
  /** With `plan`: writes a test object to each store, which only `backup schedule` asks for. */
  readonly probesStores?: boolean | undefined
  /** With it: when the schedule starts next, in milliseconds since 1970. */
  readonly nextStartMs?: number | undefined
  readonly store?: string | undefined
  /** Prunes and verifies afterwards, once a day. */
  readonly upkeep?: boolean | undefined
  readonly unprunedStores?: readonly string[] | undefined
}

/** What all attempts of one backup share. */
interface BackupJob {
  readonly flags: BackupCommandOptions
  readonly busyPolicy: ReturnType<typeof parseBusyPolicy>
  readonly notifier: BackupNotifier
  readonly warn: Warn
  /** What was asked while waiting for other runs. Planning uses these answers up. */
  readonly survey: ContextCache
}

export interface EndedBackup extends BackupOutcome, Pick<BackupNotifier, 'updateMetrics'> {
  /** Undefined if a complete new backup is in every store. */
  readonly error: DcosctlError | undefined
}

/**
 * Does everything that belongs to one backup, in order.
 * @throws the error of a backup that never began
 */
export async function backUp(
  notifyOptions: BackupNotifyOptions,
  flags: BackupCommandOptions,
  { warn, list: listWarnings }: BackupWarnings,
): Promise<EndedBackup> {
  const { file, environment } = notifyOptions
  const busyPolicy = parseBusyPolicy(flags)
  const delay = pauseUntilSignal(getStartDelaySeconds(flags, file.cluster.id) * 1000)
  const stopReason = await trackWait({ subject: 'the delay of', target: '--start-within' }, delay)
  using notifier = await openBackupNotifier(notifyOptions)
  try {
    if (stopReason)
      throw new DcosctlError('INTERRUPTED', {
        what: `${stopReason} while it waited for --start-within, and took no backup.`,
      })
    assertValidRecipients(file)
    if (flags.unattended) {
      // A notification that can't be sent is only a warning.
      await assertCanRunUnattended({ ...file, notify: {} }, environment)
      for (const warning of await findUnreadableFailureAddresses(file, environment)) warn(warning)
    }
    const job: BackupJob = { flags, busyPolicy, notifier, warn, survey: new Map() }
    const runResult = await withClusterFromFile(file, ctx => runBackup(ctx, job))
    for (const warning of runResult.warnings ?? []) warn(warning, { wasShown: !flags.quiet })
    const backupOutcome = await assessAndCopyBackup(file, environment, runResult, warn)
    const error = await notifier.sendResult({ ...backupOutcome, warningTexts: listWarnings() })
    return { ...backupOutcome, error, updateMetrics: notifier.updateMetrics }
  } catch (error) {
    throw await notifier.sendFailure(toUserFacingError(error))
  }
}

async function runBackup(ctx: ClusterContext, job: BackupJob): Promise<BackupRunResult> {
  const { store, unattended } = job.flags
  const usesOneStore = store !== undefined || listCopyStoreNames(ctx).length === 0
  if (!unattended && usesOneStore) await requireCredentials(getContextForStore(ctx, store))
  const earlierRuns = await listRuns(getRunsFolder(process.env, ctx.file.cluster.name))
  await abandonCrashedBackups(ctx, earlierRuns)
  await expireBackupRuns(earlierRuns).catch((error: unknown) =>
    job.warn(`Old journals can't be deleted: ${errorMessage(error)}`),
  )
  const firstAttempt = await reuseZookeeperSession(ctx, () => attemptWhenNotBusy(ctx, job))
  if (!hasLostReadLock(firstAttempt)) return firstAttempt
  try {
    return await reuseZookeeperSession(ctx, () => attemptWhenNotBusy(ctx, job))
  } catch (error) {
    throw addLostAttempt(toUserFacingError(error), firstAttempt)
  }
}

const attemptWhenNotBusy = (ctx: ClusterContext, job: BackupJob): Promise<BackupRunResult> =>
  runWhenNotBusy(job.busyPolicy, createNoActiveRunAssertion(ctx, job.survey), () => attemptEachStore(ctx, job))

function attemptEachStore(ctx: ClusterContext, { flags, notifier, warn, survey }: BackupJob): Promise<BackupRunResult> {
  notifier.sendStart()
  const startUnlessStopped: typeof startRun = async (...args) => {
    await notifier.unlessStopped()
    return startRun(...args)
  }
  return backUpToFirstWorkingStore(ctx, flags.store, storeCtx =>
    planAndStartBackup(storeCtx, { ...flags, survey }, warn, startUnlessStopped),
  )
}

/**
 * Plans and runs the backup, and does so once more if ZooKeeper does not give it the planned lock. The rehearsal of the
 * lock can't foresee every answer: a server may be overloaded a moment later, and it does not add up the creates of a
 * multi for a quota. The second plan goes by the real answer.
 * @param startBackupRun throws only while it takes the lock; a step that fails is a result
 */
export async function planAndStartBackup(
  ctx: ClusterContext,
  flags: BackupMethodFlags & RunDisplayFlags,
  warn: Warn,
  startBackupRun: typeof startRun = startRun,
): Promise<RunResult> {
  const ensureKeyAndStart = async (plan: DcosPlan) => {
    // The first key of a new store should not make cron send a mail. The run's notes name it.
    const isFirstKey = flags.unattended && (await ctx.signing.ownKey()).kind === 'missing' && (await isStoreEmpty(ctx))
    if (isFirstKey) await ctx.signing.ownOrNewKey()
    const keyNews = await ensureSigningKey(ctx, notice => writeStderr(`${notice}\n`))
    if (keyNews !== undefined) warn(keyNews, { wasShown: true, repeats: true })
    return startBackupRun(ctx, plan, flags)
  }
  const plan = await planBackup(ctx, flags, warn)
  try {
    return await ensureKeyAndStart(plan)
  } catch (error) {
    if (plan.lock !== 'reading' || !(error instanceof ZooKeeperError)) throw error
    return ensureKeyAndStart(await planBackup(ctx, { ...flags, probeLock: async () => error }, warn))
  }
}

/**
 * A read lock ends with its ZooKeeper session, for example during a long election. The backup has changed nothing, so
 * it can start again, unless another run has begun in the meantime.
 */
const hasLostReadLock = ({ outcome, state }: RunResult): boolean =>
  state.plan.lock.startsWith('reading') && outcome.run === 'failed' && outcome.stop.why === 'lock-lost'

/** If the second attempt can't begin, its error alone would read as if no backup had begun. */
function addLostAttempt(error: Error, attempt: RunResult): Error {
  if (attempt.outcome.run !== 'failed' || !(error instanceof DcosctlError)) return error
  const { run, outcome } = attempt
  const note = `This was the second attempt. The first, backup ${run}, was cut off: ${outcome.stop.reason.replace(/\.$/, '')}.`
  return error.withState([note, ...(error.state?.split('\n') ?? [])])
}

const isStoreEmpty = async (ctx: ClusterContext): Promise<boolean> =>
  (await listBackupFolders(await ctx.store(), ctx.file.cluster.name).catch(() => [])).length === 0

interface BackupPreview {
  readonly plan: DcosPlan
  readonly readiness: string
  readonly blockers: readonly Blocker[]
  /** The stores in which a trial of the upkeep could not delete. */
  readonly undeletableStores: readonly string[] | undefined
}

/** Builds the plan. With `--unattended`, it is the trial of a schedule. */
export async function previewBackup(
  file: ClusterFile,
  flags: BackupCommandOptions,
  environment: NodeJS.ProcessEnv,
  print: (text: string) => void,
): Promise<BackupPreview> {
  // Validate the flags now, so that a schedule with bad ones fails when it is tried out, not later.
  parseBusyPolicy(flags)
  const nextBackupMs = (flags.nextStartMs ?? 0) + getStartDelaySeconds(flags, file.cluster.id) * 1000
  assertValidRecipients(file)
  const storeNames = flags.store === undefined ? listStoreNames({ file }) : [flags.store]
  if (flags.unattended)
    await assertCanRunUnattended(file, environment, await findLocalProblems(file, storeNames, environment))
  return withClusterFromFile(file, async ctx => {
    const plan = await planBackup(getContextForStore(ctx, flags.store), flags)
    const answers = await askFirstChecks(plan, ctx)
    if (flags.unattended)
      await tryScheduledBackup(ctx, plan, answers, {
        storeNames,
        writes: flags.probesStores === true,
        nextBackupMs,
        print,
      })
    const readiness = formatPlanReadiness(plan, answers)
    const undeletableStores = flags.upkeep && flags.probesStores ? await tryUpkeep(ctx, print) : undefined
    const preview = { plan, readiness, blockers: answers.blockers, undeletableStores }
    if (flags.store !== undefined) return preview
    const copyNotes = listCopyStoreNames(ctx).map(copyStore => `Afterwards it is copied to ${copyStore}.`)
    return { ...preview, plan: addNotes(plan, copyNotes) }
  })
}

/**
 * Fails fast on missing credentials. The run would retry for minutes, which only helps unattended backups, whose
 * credential source may come back.
 */
async function requireCredentials(ctx: ClusterContext): Promise<void> {
  await (await ctx.store()).requireCredentials?.().catch((cause: unknown) => {
    const next = [findErrorSuggestion(cause) ?? []].flat()
    throw new DcosctlError('FAILED', { what: `${errorMessage(cause)}.`, state: 'No backup was taken.', next, cause })
  })
}

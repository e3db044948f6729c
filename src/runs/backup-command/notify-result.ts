// Records how a backup ends and sends the notifications.

import { hostname } from 'node:os'
import { describeBackupWarnings } from '../../backup/read/restorable-text.ts'
import { DcosctlError, errorMessage, exitCodes, getLegacyErrorCode } from '../../base/errors.ts'
import { formatBytes } from '../../base/text/bytes.ts'
import { formatErrorText } from '../../cli/failure.ts'
import { toUserFacingError } from '../../cli/operator-error.ts'
import { type ClusterFile, mainStoreName } from '../../cluster/config/schema.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getContextForStore, listCopyStoreNames, listStoreNames } from '../../cluster/context/stores.ts'
import { getBackupCatalog } from '../../cluster/discovery/newest-backup.ts'
import { withClusterFromFile } from '../../cluster/open.ts'
import type { RunResult } from '../../runs/drive.ts'
import { getRunError, runStoppedAfterBackupError } from '../../runs/outcome.ts'
import type { AssessedBackup } from '../../store/catalog.ts'
import { findShrinkageSinceEarlierBackups, formatShrinkWarning } from '../../store/shrink-warning.ts'
import type { BackupShrinkage } from '../../store/shrunk.ts'
import type { BackupEndedNotice, BackupStartedNotice, GoodBackupSummary } from '../notify/backup-notice.ts'
import { defaultRetryPolicy } from '../notify/http-notification.ts'
import { sendNotifications } from '../notify/notify.ts'
import type { BackupRunResult } from './fail-over.ts'
import {
  describeNewestBackup,
  findNewestGoodBackupInAllStores,
  type NewestBackupLookup,
  toGoodBackupSummary,
} from './newest-good.ts'
import { checkPreviousBackupEnded, getProcessFingerprint } from './previous-backup.ts'
import {
  getLastBackupRecordPath,
  type LastBackupRecord,
  readLastBackupRecord,
  writeLastBackupRecord,
} from './record.ts'
import { copyBackupAndReportGaps, describeFailedStores } from './shortfall.ts'
import { buildStoreMetrics, readCachedStoreMetrics } from './store-metrics.ts'

export interface BackupNotifyOptions {
  readonly file: ClusterFile
  /** The path of the cluster file, for the commands in notifications. */
  readonly configPath: string
  readonly environment: NodeJS.ProcessEnv
  /** If true, this backup is skipped while the previous one is running, and fails if that one hangs. */
  readonly skipBeside: boolean
  /** Prints to stderr. */
  readonly warn: (line: string) => void
}

/**
 * The outcome of a backup. `left` is the run's result, if it started. `error` is undefined if a complete new backup is
 * in every store.
 */
export type BackupOutcome = CompletedBackupOutcome | { readonly left: undefined; readonly error: Error }

export interface CompletedBackupOutcome {
  readonly left: BackupRunResult
  readonly error: DcosctlError | undefined
  /** The new backup, if it could be read. */
  readonly own?: AssessedBackup | undefined
}

/**
 * Runs a backup, records its result and sends the notifications. `work` calls `begin` once it is clear that the backup
 * won't be skipped. Errors of `work` are returned, not thrown.
 * @throws DcosctlError SKIPPED while the previous backup is running
 */
export async function withBackupNotifications(
  watching: BackupNotifyOptions,
  work: (begin: () => void) => Promise<BackupRunResult>,
): Promise<BackupOutcome> {
  const { file, environment, warn } = watching
  const started = new Date().toISOString()
  const { pid } = process
  const mark = await getProcessFingerprint(pid)
  const path = getLastBackupRecordPath(environment, file.cluster.name)
  const before = await readLastBackupRecord(path, file.cluster.id).catch(error => warnRecordNotSaved(warn, error))
  const hangs = watching.skipBeside ? await checkPreviousBackupEnded(before, new Date(started)) : undefined
  const lastSuccess = before?.lastSuccess ?? undefined
  const previous = before?.ended && { started: before.started, ended: before.ended.at, exit: before.ended.exit }
  const remembered = await readCachedStoreMetrics(file, environment)
  const begun: BackupStartedNotice = {
    cluster: file.cluster,
    host: hostname(),
    started,
    stores: remembered,
    ...(previous ? { previous } : {}),
  }
  const post = { environment, patience: defaultRetryPolicy }
  const send = async (night: BackupStartedNotice | BackupEndedNotice, success: GoodBackupSummary | undefined) => {
    for (const { to, trouble } of await sendNotifications(file.notify, night, success, post))
      if (trouble !== undefined) warn(`${to} could not be notified: ${trouble}.`)
  }
  const remember = async (ended: LastBackupRecord['ended'], success: GoodBackupSummary | undefined) => {
    // Keep the record of the hanging backup, or the next scheduled run would start another one.
    if (hangs) return
    const record = { clusterId: file.cluster.id, started, process: mark ? { pid, mark } : null, ended }
    await writeLastBackupRecord(path, {
      format: 'dcosctl-last-backup',
      version: 1,
      ...record,
      lastSuccess: success ?? null,
    }).catch(error => warnRecordNotSaved(warn, error))
  }

  let beginning: Promise<void> = Promise.resolve()
  const begin = () => {
    beginning = send(begun, lastSuccess)
  }
  const end = async (came: BackupOutcome): Promise<BackupOutcome> => {
    const { left, error: thrown } = came
    const stores = left?.stores ?? { used: mainStoreName, failed: [], others: listCopyStoreNames({ file }) }
    const { own, losses = [] } = left && !thrown ? await assessNewBackup(watching, left.run, stores.used) : {}
    // Accept an unsigned backup: without a usable key it can't be signed, and the run has warned about that.
    const taken = own && (!own.problem || own.problem.kind === 'untrusted') ? toGoodBackupSummary(own) : undefined
    const flaws = own
      ? [...describeBackupWarnings(own.manifest), ...losses.map(loss => formatShrinkWarning(own.backup, loss))]
      : []
    for (const flaw of flaws) warn(flaw)
    const shortfall = left && !thrown ? await copyBackupAndReportGaps(file, environment, own, stores) : undefined
    const isEverywhere = !shortfall && stores.others.length === listCopyStoreNames({ file }).length
    const seen = await inspectStores(watching, taken, isEverywhere)
    const { newest } = seen
    const aged = (error: DcosctlError) =>
      addContextToError(
        error,
        watching,
        ...describeFailedStores(stores),
        describeNewestBackup(newest, lastSuccess, new Date()),
      )
    const isThere = left !== undefined && 'good' in newest && newest.good?.backup === left.run
    const told: BackupOutcome = left
      ? {
          left,
          own,
          error: came.error
            ? aged(isThere ? adjustErrorForStoredBackup(left, came.error) : came.error)
            : shortfall && addContextToError(shortfall, watching),
        }
      : { left, error: thrown instanceof DcosctlError && thrown.code !== 'SKIPPED' ? aged(thrown) : came.error }
    const night = buildEndNotification(
      { ...begun, stores: buildStoreMetrics(seen.states, remembered) },
      told.error,
      'good' in newest ? newest.good : undefined,
      flaws,
    )
    const success = (isThere ? newest.good : undefined) ?? lastSuccess
    const { ended: at, exit, code, what } = night
    await remember({ at, exit, code, was: getLegacyErrorCode(code), what }, success)
    await beginning // the start notification must go out before the result
    await send(night, success)
    return told
  }

  if (hangs) return end({ left: undefined, error: hangs })
  await remember(null, lastSuccess)
  const uncaught = (error: unknown) => {
    process.off('uncaughtException', uncaught)
    const failure = toUserFacingError(error)
    warn(formatErrorText(failure, { colours: false }).trimEnd())
    void end({ left: undefined, error: failure }).finally(() => process.exit(exitCodes.BUG.exit))
  }
  process.on('uncaughtException', uncaught)
  try {
    const left = await work(begin)
    return await end({ left, error: getRunError(left) })
  } catch (error) {
    return await end({
      left: undefined,
      error: toUserFacingError(error),
    })
  } finally {
    process.off('uncaughtException', uncaught)
  }
}

/**
 * Returns the newest good backup and each store's state. Queries the stores only if this backup's result does not
 * already give them.
 */
async function inspectStores(
  { file, environment }: BackupNotifyOptions,
  taken: GoodBackupSummary | undefined,
  isEverywhere: boolean,
): ReturnType<typeof findNewestGoodBackupInAllStores> {
  if (!taken) return findNewestGoodBackupInAllStores(file, environment)
  const newest: NewestBackupLookup = { good: taken, where: '', passedOver: [] }
  if (isEverywhere)
    return { newest, states: listStoreNames({ file }).map(name => ({ name, newest: taken, problem: null })) }
  return {
    newest,
    states: file.notify.textfile === undefined ? [] : (await findNewestGoodBackupInAllStores(file, environment)).states,
  }
}

/**
 * Corrects the error if the backup is in the store after all. After a second Ctrl-C the last bytes may still arrive,
 * unknown to the journal.
 */
const adjustErrorForStoredBackup = ({ run, outcome }: RunResult, error: DcosctlError): DcosctlError =>
  outcome.run === 'failed' ? runStoppedAfterBackupError(run, outcome.stop) : error

const warnRecordNotSaved = (warn: BackupNotifyOptions['warn'], error: unknown): undefined => {
  warn(`The result of this backup can't be saved on this host: ${errorMessage(error)}.`)
  return undefined
}

/**
 * Reads the new backup from the store, and finds what has shrunk since earlier ones. Returns an empty result if the
 * store does not answer, since the run has already reported that the backup exists.
 */
async function assessNewBackup(
  { file, environment }: BackupNotifyOptions,
  run: string,
  store: string,
): Promise<{ readonly own?: AssessedBackup; readonly losses?: readonly BackupShrinkage[] }> {
  const assess = async (ctx: ClusterContext) => {
    const catalog = await getBackupCatalog(getContextForStore(ctx, store))
    const own = await catalog.get(run)
    if (own?.is !== 'whole') return {}
    return { own, losses: await findShrinkageSinceEarlierBackups(catalog, own, file.checks.limits).catch(() => []) }
  }
  return withClusterFromFile(file, assess, environment).catch(() => ({}))
}

/** Adds the age of the newest good backup, the host and the cluster file, for readers on another machine. */
function addContextToError(
  error: DcosctlError,
  { configPath, file }: BackupNotifyOptions,
  ...newest: readonly string[]
): DcosctlError {
  const { code, message, state, next } = error
  const where = `Host: ${hostname()}. Cluster: ${file.cluster.name}. Cluster file: ${configPath}.`
  const told = [...(state?.split('\n') ?? []), ...newest, where]
  return new DcosctlError(code, { what: message.split('\n'), state: told, next, cause: error.cause })
}

function buildEndNotification(
  begun: BackupStartedNotice,
  failure: Error | undefined,
  newest: GoodBackupSummary | null | undefined,
  flaws: readonly string[],
): BackupEndedNotice {
  const over = { ...begun, ended: new Date().toISOString(), newest }
  if (!failure) {
    const what = newest
      ? `New backup of ${begun.cluster.name}: ${newest.backup}, ${newest.objects} objects, ${formatBytes(newest.bytes)}.`
      : `New backup of ${begun.cluster.name}.`
    return { ...over, exit: 0, code: 'DONE', what: [what, ...flaws].join(' '), next: [] }
  }
  if (!(failure instanceof DcosctlError))
    return {
      ...over,
      exit: exitCodes.BUG.exit,
      code: 'BUG',
      what: `Internal error: ${errorMessage(failure)}`,
      next: [],
    }
  const { code, exitCode: exit, message: what, state, next } = failure
  return { ...over, exit, code, what, ...(state === undefined ? {} : { state }), next }
}

// The upkeep: what a schedule does once a day after a backup. It prunes, and then verifies an old backup.

import { hostname } from 'node:os'
import { verifyStalestBackup } from '../../backup/verify/verify-stalest.ts'
import { DcosctlError, describeFailure, errorMessage } from '../../base/errors.ts'
import { formatFullList } from '../../base/text/format.ts'
import { formatErrorText } from '../../cli/failure.ts'
import { withClusterFromFile } from '../../cli/open-cluster.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { toUserFacingError } from '../../cluster/context/operator-error.ts'
import { getStoreName, runInEveryStore } from '../../cluster/context/stores.ts'
import { readProcessStart } from '../../cluster/lock/process-alive.ts'
import { onSignalOutsideRun } from '../interruption.ts'
import { type UpkeepTask, upkeepTaskNouns } from '../notify/backup-notice.ts'
import { notifyOfUpkeepFailure } from '../notify/upkeep-notice.ts'
import { pruneStore } from './prune.ts'
import type { Attempt } from './record.ts'
import { readUpkeepRecord, type UpkeepRecord, writeUpkeepRecord } from './upkeep-record.ts'
import { listPrunedStores } from './upkeep-settings.ts'

export interface UpkeepRequest {
  readonly file: ClusterFile
  readonly environment: NodeJS.ProcessEnv
  /** When the backup began. Its end might fall on either side of midnight. */
  readonly backupStart: Date
  /** The stores of `--no-prune-in`. */
  readonly unprunedStores: readonly string[]
  readonly print: (text: string) => void
}

/**
 * Does the upkeep, unless it was done that day. A failure is printed, recorded and sent, and never thrown.
 * After `interrupted` the caller must end the process, because a task may still be at work.
 */
export async function doUpkeepIfDue(request: UpkeepRequest): Promise<'ended' | 'interrupted'> {
  const { file, environment, backupStart } = request
  const day = getLocalDay(backupStart)
  const before = await readUpkeepRecord(environment, file.cluster).catch(() => undefined)
  if (before?.day === day) return 'ended'

  const record: UpkeepRecord = {
    format: 'dcosctl-last-upkeep',
    version: 1,
    clusterId: file.cluster.id,
    day,
    attempts: {},
    verified: before?.verified ?? {},
  }
  const prunedStores = listPrunedStores(file, request.unprunedStores)
  if (prunedStores.length > 0) await attemptTask('prune', request, record, ctx => prune(ctx, prunedStores))
  if (record.attempts.prune?.ended?.code === 'INTERRUPTED') return 'interrupted'
  if (file.schedule.verify) await attemptTask('verify', request, record, ctx => verify(ctx, record.verified))
  if (record.attempts.verify?.ended?.code === 'INTERRUPTED') return 'interrupted'

  // A task that was switched off must not leave its last failure behind.
  const isAllSwitchedOff = Object.keys(record.attempts).length === 0
  if (before && isAllSwitchedOff) await save({ ...record, day: before.day }, request)
  return 'ended'
}

/** Goes by the date's own fields, because Temporal refuses some values of TZ, such as an empty one. */
const getLocalDay = (time: Date): string =>
  new Temporal.PlainDate(time.getFullYear(), time.getMonth() + 1, time.getDate()).toString()

/** @param work returns a sentence about its result, and throws its failure */
async function attemptTask(
  task: UpkeepTask,
  request: UpkeepRequest,
  record: UpkeepRecord,
  work: (ctx: ClusterContext) => Promise<string>,
): Promise<void> {
  const mark = readProcessStart(process.pid)
  const attempt: Attempt = {
    started: new Date().toISOString(),
    process: mark ? { pid: process.pid, mark } : null,
    ended: null,
  }
  record.attempts[task] = attempt
  await save(record, request)

  try {
    const what = await unlessInterrupted(withClusterFromFile(request.file, work, request.environment))
    attempt.ended = { at: new Date().toISOString(), exit: 0, code: 'DONE', what }
  } catch (cause) {
    const error = explainFailure(task, toUserFacingError(cause), request.file)
    const what = describeFailure(toUserFacingError(cause)).what
    attempt.ended = { at: new Date().toISOString(), exit: error.exitCode, code: error.code, what }
    await report(task, error, request)
  }
  await save(record, request)
}

/** Rejects on a signal that no run handles, which would otherwise end the process without a word. */
function unlessInterrupted<T>(work: Promise<T>): Promise<T> {
  const { promise: interruption, reject } = Promise.withResolvers<never>()
  const stopListening = onSignalOutsideRun(reason => reject(new DcosctlError('INTERRUPTED', { what: `${reason}.` })))
  return Promise.race([work, interruption]).finally(stopListening)
}

const save = (record: UpkeepRecord, { file, environment, print }: UpkeepRequest): Promise<void> =>
  writeUpkeepRecord(environment, file.cluster.name, record).catch((error: unknown) =>
    print(`Warning: the result of the prune and the verification can't be saved on this host: ${errorMessage(error)}.`),
  )

async function prune(ctx: ClusterContext, storeNames: readonly string[]): Promise<string> {
  const flags = { plan: false, quiet: true }
  const pruneIfChosen = async (storeCtx: ClusterContext) =>
    storeNames.includes(getStoreName(storeCtx)) ? pruneStore(storeCtx, flags) : { text: '', json: {}, error: undefined }
  const { error } = await runInEveryStore<object>(ctx, undefined, pruneIfChosen, { changesStores: true })
  if (error) throw error
  return 'succeeded'
}

/** Verifies one backup in each store, and notes it in `verified`. */
async function verify(ctx: ClusterContext, verified: UpkeepRecord['verified']): Promise<string> {
  const checkedBackups = new Set<string>()
  const { error } = await runInEveryStore(ctx, undefined, async storeCtx => {
    const { where } = await storeCtx.store()
    const result = await verifyStalestBackup(storeCtx, verified[where] ?? {})
    verified[where] = result.local
    if (result.backup !== undefined) checkedBackups.add(result.backup)
    return { text: '', json: {}, error: result.error }
  })
  if (error) throw error
  return checkedBackups.size > 0
    ? `no damage in ${formatFullList([...checkedBackups])}`
    : 'there was no backup to check'
}

const leaveOutPruneSuggestion = 'if the key may no longer delete, install the schedule again: that leaves the prune out'

function explainFailure(task: UpkeepTask, failure: Error, { cluster }: ClusterFile): DcosctlError {
  const { code, what, state, next } = describeFailure(failure)
  return new DcosctlError(code, {
    what: [
      `The new backup of ${cluster.name} is stored, but the ${upkeepTaskNouns[task]} after it failed on ${hostname()}:`,
      ...what.split('\n'),
    ],
    state: state?.split('\n') ?? [],
    next: task === 'prune' && code === 'FAILED' ? [...next, leaveOutPruneSuggestion] : next,
  })
}

async function report(task: UpkeepTask, error: DcosctlError, { file, environment, print }: UpkeepRequest) {
  print(
    formatErrorText(error, { colours: false, width: 80 })
      .replace(/^Code: .*\n/m, '')
      .trimEnd(),
  )
  const trouble = await notifyOfUpkeepFailure(file, environment, task, error)
  if (trouble !== undefined) print(`Warning: the webhook was not notified: ${trouble}`)
}

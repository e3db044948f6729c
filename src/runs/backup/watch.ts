// Records how a backup ends and sends the notifications.

import { hostname } from 'node:os'
import { sayFlaws } from '../../backup/read/restorable-text.ts'
import { because, codeBefore, DcosctlError, exitCodes } from '../../base/errors.ts'
import { sayBytes } from '../../base/text/bytes.ts'
import { errorText } from '../../cli/failure.ts'
import { toOperatorError } from '../../cli/operator-error.ts'
import { type ClusterFile, mainStore } from '../../cluster/config/schema.ts'
import { copyNames, inStore, storeNames } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import { catalogOf } from '../../cluster/discovery/newest-backup.ts'
import { withWorldOf } from '../../cluster/open.ts'
import type { RunResult } from '../../runs/drive.ts'
import { runError, stoppedAfterBackup } from '../../runs/outcome.ts'
import type { AssessedBackup } from '../../store/catalog.ts'
import { findLossesBefore, formatShrinking } from '../../store/losses-before.ts'
import type { Loss } from '../../store/shrunk.ts'
import { usualRetries } from '../notify/http-notification.ts'
import type { Begun, Ended, GoodBackup } from '../notify/night.ts'
import { sendNotifications } from '../notify/notify.ts'
import type { BackupResult } from './fail-over.ts'
import { goodOf, type Newest, newestGood, sayNewest } from './newest-good.ts'
import { processMark, refuseBesidePrevious } from './previous-backup.ts'
import { type LastBackup, lastBackupPath, readLastBackup, writeLastBackup } from './record.ts'
import { copyAndReview, sayFailedStores } from './shortfall.ts'
import { figuresOf, rememberedFigures } from './store-figures.ts'

export interface Watching {
  readonly file: ClusterFile
  /** The path of the cluster file, for the commands in notifications. */
  readonly configPath: string
  readonly environment: NodeJS.ProcessEnv
  /** If true, this backup is skipped while the previous one is running, and fails if that one hangs. */
  readonly skipBeside: boolean
  /** Prints to stderr. */
  readonly complain: (line: string) => void
}

/**
 * `left` is the run's result, if it started. `ending` is the error, or undefined if a complete new backup is in every
 * store.
 */
export type Watched = WatchedRun | { readonly left: undefined; readonly ending: Error }

export interface WatchedRun {
  readonly left: BackupResult
  readonly ending: DcosctlError | undefined
  /** The new backup, if it could be read. */
  readonly own?: AssessedBackup | undefined
}

/**
 * Runs `work`, which calls `begin` once it is clear that the backup won't be skipped. Errors of `work` are returned,
 * not thrown.
 * @throws DcosctlError SKIPPED, see `checkPreviousBackupEnded`
 */
export async function withNotifications(
  watching: Watching,
  work: (begin: () => void) => Promise<BackupResult>,
): Promise<Watched> {
  const { file, environment, complain } = watching
  const started = new Date().toISOString()
  const { pid } = process
  const mark = await processMark(pid)
  const path = lastBackupPath(environment, file.cluster.name)
  const before = await readLastBackup(path, file.cluster.id).catch(error => lost(complain, error))
  const hangs = watching.skipBeside ? await refuseBesidePrevious(before, new Date(started)) : undefined
  const lastSuccess = before?.lastSuccess ?? undefined
  const previous = before?.ended && { started: before.started, ended: before.ended.at, exit: before.ended.exit }
  const remembered = await rememberedFigures(file, environment)
  const begun: Begun = {
    cluster: file.cluster,
    host: hostname(),
    started,
    stores: remembered,
    ...(previous ? { previous } : {}),
  }
  const post = { environment, patience: usualRetries }
  const send = async (night: Begun | Ended, success: GoodBackup | undefined) => {
    for (const { to, trouble } of await sendNotifications(file.notify, night, success, post))
      if (trouble !== undefined) complain(`${to} could not be notified: ${trouble}.`)
  }
  const remember = async (ended: LastBackup['ended'], success: GoodBackup | undefined) => {
    // Keep the record of the hanging backup, or the next scheduled run would start another one.
    if (hangs) return
    const record = { clusterId: file.cluster.id, started, process: mark ? { pid, mark } : null, ended }
    await writeLastBackup(path, {
      format: 'dcosctl-last-backup',
      version: 1,
      ...record,
      lastSuccess: success ?? null,
    }).catch(error => lost(complain, error))
  }

  let beginning: Promise<void> = Promise.resolve()
  const begin = () => {
    beginning = send(begun, lastSuccess)
  }
  const end = async (came: Watched): Promise<Watched> => {
    const { left, ending: thrown } = came
    const stores = left?.stores ?? { used: mainStore, failed: [], others: copyNames({ file }) }
    const { own, losses = [] } = left && !thrown ? await assessOwn(watching, left.run, stores.used) : {}
    // Accept an unsigned backup: without a usable key it can't be signed, and the run has warned about that.
    const taken = own && (!own.problem || own.problem.kind === 'untrusted') ? goodOf(own) : undefined
    const flaws = own ? [...sayFlaws(own.manifest), ...losses.map(loss => formatShrinking(own.backup, loss))] : []
    for (const flaw of flaws) complain(flaw)
    const shortfall = left && !thrown ? await copyAndReview(file, environment, own, stores) : undefined
    const isEverywhere = !shortfall && stores.others.length === copyNames({ file }).length
    const seen = await seeStores(watching, taken, isEverywhere)
    const { newest } = seen
    const aged = (ending: DcosctlError) =>
      withAge(ending, watching, ...sayFailedStores(stores), sayNewest(newest, lastSuccess, new Date()))
    const isThere = left !== undefined && 'good' in newest && newest.good?.backup === left.run
    const told: Watched = left
      ? {
          left,
          own,
          ending: came.ending
            ? aged(isThere ? endingWithBackup(left, came.ending) : came.ending)
            : shortfall && withAge(shortfall, watching),
        }
      : { left, ending: thrown instanceof DcosctlError && thrown.code !== 'SKIPPED' ? aged(thrown) : came.ending }
    const night = endedAs(
      { ...begun, stores: figuresOf(seen.states, remembered) },
      told.ending,
      'good' in newest ? newest.good : undefined,
      flaws,
    )
    const success = (isThere ? newest.good : undefined) ?? lastSuccess
    const { ended: at, exit, code, what } = night
    await remember({ at, exit, code, was: codeBefore(code), what }, success)
    await beginning // the start notification must go out before the result
    await send(night, success)
    return told
  }

  if (hangs) return end({ left: undefined, ending: hangs })
  await remember(null, lastSuccess)
  const uncaught = (error: unknown) => {
    process.off('uncaughtException', uncaught)
    const ending = toOperatorError(error)
    complain(errorText(ending, { colours: false }).trimEnd())
    void end({ left: undefined, ending }).finally(() => process.exit(exitCodes.BUG.exit))
  }
  process.on('uncaughtException', uncaught)
  try {
    const left = await work(begin)
    return await end({ left, ending: runError(left) })
  } catch (error) {
    return await end({
      left: undefined,
      ending: toOperatorError(error),
    })
  } finally {
    process.off('uncaughtException', uncaught)
  }
}

/** Queries the stores only if this backup's result does not already give their state. */
async function seeStores(
  { file, environment }: Watching,
  taken: GoodBackup | undefined,
  isEverywhere: boolean,
): ReturnType<typeof newestGood> {
  if (!taken) return newestGood(file, environment)
  const newest: Newest = { good: taken, where: '', passedOver: [] }
  if (isEverywhere)
    return { newest, states: storeNames({ file }).map(name => ({ name, newest: taken, problem: null })) }
  return { newest, states: file.notify.textfile === undefined ? [] : (await newestGood(file, environment)).states }
}

/**
 * Corrects the error if the backup is in the store after all. After a second Ctrl-C the last bytes may still arrive,
 * unknown to the journal.
 */
const endingWithBackup = ({ run, outcome }: RunResult, ending: DcosctlError): DcosctlError =>
  outcome.run === 'failed' ? stoppedAfterBackup(run, outcome.stop) : ending

const lost = (complain: Watching['complain'], error: unknown): undefined => {
  complain(`The result of this backup can't be saved on this host: ${because(error)}.`)
  return undefined
}

/** Returns an empty result if the store does not answer, since the run has already reported that the backup exists. */
async function assessOwn(
  { file, environment }: Watching,
  run: string,
  store: string,
): Promise<{ readonly own?: AssessedBackup; readonly losses?: readonly Loss[] }> {
  const assess = async (world: World) => {
    const catalog = await catalogOf(inStore(world, store))
    const own = await catalog.get(run)
    if (own?.is !== 'whole') return {}
    return { own, losses: await findLossesBefore(catalog, own, file.checks.limits).catch(() => []) }
  }
  return withWorldOf(file, assess, environment).catch(() => ({}))
}

/** Adds the age of the newest good backup, the host and the cluster file, for readers on another machine. */
function withAge(ending: DcosctlError, { configPath, file }: Watching, ...newest: readonly string[]): DcosctlError {
  const { code, message, state, next } = ending
  const where = `Host: ${hostname()}. Cluster: ${file.cluster.name}. Cluster file: ${configPath}.`
  const told = [...(state?.split('\n') ?? []), ...newest, where]
  return new DcosctlError(code, { what: message.split('\n'), state: told, next, cause: ending.cause })
}

function endedAs(
  begun: Begun,
  ending: Error | undefined,
  newest: GoodBackup | null | undefined,
  flaws: readonly string[],
): Ended {
  const over = { ...begun, ended: new Date().toISOString(), newest }
  if (!ending) {
    const what = newest
      ? `New backup of ${begun.cluster.name}: ${newest.backup}, ${newest.objects} objects, ${sayBytes(newest.bytes)}.`
      : `New backup of ${begun.cluster.name}.`
    return { ...over, exit: 0, code: 'DONE', what: [what, ...flaws].join(' '), next: [] }
  }
  if (!(ending instanceof DcosctlError))
    return { ...over, exit: exitCodes.BUG.exit, code: 'BUG', what: `Internal error: ${because(ending)}`, next: [] }
  const { code, exitCode: exit, message: what, state, next } = ending
  return { ...over, exit, code, what, ...(state === undefined ? {} : { state }), next }
}

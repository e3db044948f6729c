// Reports a cluster's schedule: whether it works, the next run, and the last.

import { existsSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { hostname } from 'node:os'
import { DcosctlError, errorMessage } from '../base/errors.ts'
import { formatDuration } from '../base/text/durations.ts'
import { type Suggestion, suggest, uniqueSuggestions } from '../base/text/suggestion.ts'
import { defaultWrapColumns, wrapText } from '../base/text/wrap.ts'
import { formatAge } from '../cluster/config/duration.ts'
import type { ClusterFile } from '../cluster/config/schema.ts'
import {
  explainNoGoodBackup,
  findNewestGoodBackupInAllStores,
  type NewestBackupLookup,
} from '../runs/backup-command/newest-good.ts'
import { computeStaggerSeconds } from '../runs/backup-command/options.ts'
import { getPreviousBackupState, type PreviousBackupState } from '../runs/backup-command/previous-backup.ts'
import { getLastBackupRecordPath, type LastBackupRecord, readLastBackupRecord } from '../runs/backup-command/record.ts'
import { isCronDaemonRunning, noCronDaemon } from './cron-daemon.ts'
import { getScheduleUnitName } from './files.ts'
import { getScheduleMetadata, type InstalledSchedule } from './installed.ts'
import type { ScheduleMetadata } from './managed-file.ts'
import { describeOtherSchedule, findSchedulesByOwner, renameClusterSuggestion } from './owner.ts'
import {
  findBackupAgeProblem,
  findLastBackupProblem,
  findMissedScheduledBackup,
  type ScheduleProblem,
} from './schedule-health.ts'
import { findWhyScheduledBackupCannotStart } from './start-failure.ts'
import { getNextStarts } from './start-times.ts'
import { getInstalledStateHome } from './state-home.ts'
import { isUnitActive } from './systemctl.ts'

export interface ScheduleReport {
  readonly cluster: string
  readonly installed: readonly {
    readonly system: string
    readonly files: readonly { readonly path: string; readonly is: string }[]
    readonly facts: ScheduleMetadata | undefined
    readonly next: readonly string[]
  }[]
  /** The record of the last backup: null if there was none, or `trouble` if the record can't be read. */
  readonly last: LastBackupRecord | null | { readonly trouble: string }
  /** The state of the last backup, or null if it is unknown. */
  readonly lastIs: PreviousBackupState['kind'] | null
  readonly newest: NewestBackupLookup
  /** The reasons why the next backup can't be relied on. Empty if all is well. */
  readonly problems: readonly string[]
  /** Suggested commands to fix the problems. */
  readonly next: readonly Suggestion[]
}

export async function getScheduleReport(clusterFile: ClusterFile, now: Date): Promise<ScheduleReport> {
  const { own, other } = await findSchedulesByOwner(clusterFile)
  return buildScheduleReport(clusterFile, own, now, other)
}

export async function buildScheduleReport(
  clusterFile: ClusterFile,
  installedSchedules: readonly InstalledSchedule[],
  now: Date,
  otherSchedule?: InstalledSchedule,
): Promise<ScheduleReport> {
  const { name: clusterName, id } = clusterFile.cluster
  const readableSchedule = installedSchedules.find(schedule => getScheduleMetadata(schedule))
  const scheduleMetadata = readableSchedule && getScheduleMetadata(readableSchedule)
  const stateHomeEnvironment = readableSchedule ? getStateEnvironment(readableSchedule) : process.env
  const [lastBackupLookup, { newest: lookup, states: storeStates }, problemsPerSchedule, since] = await Promise.all([
    lookUpLastBackup(getLastBackupRecordPath(stateHomeEnvironment, clusterName), id, now),
    findNewestGoodBackupInAllStores(clusterFile, { ...process.env, ...stateHomeEnvironment }),
    Promise.all(installedSchedules.map(schedule => findScheduleProblems(schedule, now))),
    readableSchedule && getLastWriteTime(readableSchedule),
  ])
  const lastBackup = lastBackupLookup && 'lastRecord' in lastBackupLookup ? lastBackupLookup : undefined
  const dueCutoff = lastBackup?.backupState.kind === 'at work' ? new Date(lastBackup.lastRecord.started) : now
  const problems = [
    ...(installedSchedules.length === 0 ? [nothingScheduled(clusterName, otherSchedule)] : problemsPerSchedule.flat()),
    lastBackup && findLastBackupProblem(lastBackup.lastRecord, lastBackup.backupState),
    scheduleMetadata && since && findBackupAgeProblem(lookup, { facts: scheduleMetadata, since }, dueCutoff, now),
    // Skip the problems of single stores if none answers, since that is reported above.
    ...storeStates.flatMap(({ problem }) =>
      problem && !('unknown' in lookup) ? { what: problem.says.replace(/\.$/, ''), next: problem.next[0] ?? '' } : [],
    ),
  ].filter(problem => problem !== undefined)
  return {
    cluster: clusterName,
    installed: installedSchedules.map(schedule => {
      const metadata = getScheduleMetadata(schedule)
      const nextStartTimes = metadata ? getNextStarts(metadata, 3, now).map(startTime => startTime.toISOString()) : []
      return {
        system: schedule.system,
        files: schedule.files.map(({ path, seen }) => ({ path, is: seen.kind })),
        facts: metadata,
        next: nextStartTimes,
      }
    }),
    last: lastBackupLookup && 'lastRecord' in lastBackupLookup ? lastBackupLookup.lastRecord : lastBackupLookup,
    lastIs: lastBackup?.backupState.kind ?? null,
    newest: lookup,
    problems: problems.map(({ what }) => what),
    next: uniqueSuggestions(problems.map(({ next }) => next)),
  }
}

type LastBackupLookup =
  | { readonly lastRecord: LastBackupRecord; readonly backupState: PreviousBackupState }
  | { readonly trouble: string }
  | null

async function lookUpLastBackup(recordPath: string, clusterId: string, now: Date): Promise<LastBackupLookup> {
  try {
    const lastRecord = await readLastBackupRecord(recordPath, clusterId)
    if (!lastRecord) return null
    const backupState = getPreviousBackupState(lastRecord, now)
    if (backupState.kind !== 'killed') return { lastRecord, backupState }
    const rereadRecord = await readLastBackupRecord(recordPath, clusterId)
    if (rereadRecord?.started === lastRecord.started && !rereadRecord.ended) return { lastRecord, backupState }
    return lookUpLastBackup(recordPath, clusterId, now) // The backup ended between the two reads, so start over.
  } catch (error) {
    return { trouble: errorMessage(error) }
  }
}

async function getLastWriteTime({ files: scheduleFiles }: InstalledSchedule): Promise<Date> {
  const existingFiles = scheduleFiles.filter(({ seen }) => seen.kind !== 'absent')
  const writeTimesMs = await Promise.all(existingFiles.map(async ({ path }) => (await stat(path)).mtimeMs))
  return new Date(Math.max(...writeTimesMs))
}

function nothingScheduled(clusterName: string, otherSchedule: InstalledSchedule | undefined): ScheduleProblem {
  const what = `nothing is scheduled for ${clusterName} on ${hostname()}`
  return otherSchedule
    ? { what: `${what}: ${describeOtherSchedule(otherSchedule)}`, next: renameClusterSuggestion }
    : { what, next: suggest`schedule it:  sudo dcosctl backup schedule --cron '0 4 * * *'` }
}

/** Finds files that are missing or edited, a daemon that is not running, or a backup that does not start. */
async function findSetupProblems(schedule: InstalledSchedule): Promise<readonly ScheduleProblem[]> {
  const metadata = getScheduleMetadata(schedule)
  const reinstallStep = suggest`install it again:  sudo dcosctl backup schedule --cron ${metadata?.cron ?? '0 4 * * *'}`
  const problems: ScheduleProblem[] = schedule.files.flatMap(({ path, seen: fileState }) => {
    if (fileState.kind === 'absent') return [{ what: `${path} is missing`, next: reinstallStep }]
    if (fileState.kind === 'edited') return [{ what: `${path} was edited by hand`, next: reinstallStep }]
    return fileState.kind === 'foreign' ? [{ what: `${path} was not written by dcosctl`, next: reinstallStep }] : []
  })
  if (!metadata) return problems
  const missingPaths = [metadata.launcher, metadata.config].filter(path => !existsSync(path))
  for (const path of missingPaths) problems.push({ what: `${path} no longer exists`, next: reinstallStep })
  if (schedule.system === 'cron' && !(await isCronDaemonRunning())) problems.push(noCronDaemon)
  const unit = `${getScheduleUnitName(metadata.cluster)}.timer`
  if (schedule.system === 'systemd' && !(await isUnitActive(unit)))
    problems.push({ what: `${unit} is not active`, next: suggest`start it:  sudo systemctl enable --now ${unit}` })
  const startProblem = missingPaths.length > 0 ? undefined : await findWhyScheduledBackupCannotStart(schedule, metadata)
  return startProblem ? [...problems, startProblem] : problems
}

/** Returns the setup problems. If there are none, a backup that did not start is reported as a problem by itself. */
export async function findScheduleProblems(
  schedule: InstalledSchedule,
  now: Date,
): Promise<readonly ScheduleProblem[]> {
  const setupProblems = await findSetupProblems(schedule)
  const facts = getScheduleMetadata(schedule)
  // Skip the check if TZ is set: it hides the host's time zone, which the schedule follows.
  if (setupProblems.length > 0 || !facts || process.env.TZ !== undefined) return setupProblems
  const last = await readLastBackupRecord(
    getLastBackupRecordPath(getStateEnvironment(schedule), facts.cluster),
    facts.id,
  ).catch(() => undefined)
  const missedProblem = last && findMissedScheduledBackup(last, { facts, since: await getLastWriteTime(schedule) }, now)
  return missedProblem ? [missedProblem] : []
}

const getStateEnvironment = (schedule: InstalledSchedule) => ({ XDG_STATE_HOME: getInstalledStateHome(schedule) })

export function formatScheduleReport(
  { cluster, installed: installedSchedules, last, lastIs, newest: newestBackupLookup, problems }: ScheduleReport,
  now: Date,
): string {
  const scheduleLines = installedSchedules.flatMap(({ system, files, facts, next: starts }) => [
    labelled('By', `${system}: ${files.map(({ path, is }) => `${path} (${fileStateLabels[is] ?? is})`).join(', ')}`),
    ...(facts ? [labelled('When', `${facts.cron}${formatJitter(facts)}, as ${facts.user}`)] : []),
    ...(starts.length > 0 ? [labelled('Next', starts.map(time => formatLocalTime(new Date(time))).join(', '))] : []),
  ])
  return [
    ...(scheduleLines.length > 0 ? scheduleLines : [`Nothing is scheduled for ${cluster} on this host.`]),
    labelled('Last', formatLastBackup(last, lastIs, now)),
    labelled('Newest', formatNewestBackup(newestBackupLookup, now)),
    ...problems.map(problemText => labelled('Problem', problemText)),
  ].join('\n')
}

const labelled = (label: string, text: string): string =>
  wrapText(label.padEnd(10) + text, defaultWrapColumns, ' '.repeat(10)).join('\n')

const fileStateLabels: Readonly<Record<string, string>> = {
  'as-written': 'installed',
  edited: 'edited by hand',
  foreign: 'not written by dcosctl',
  absent: 'missing',
}

function formatJitter({ system, jitter, id }: ScheduleMetadata): string {
  if (jitter === 0) return ''
  if (system === 'systemd') return `, up to ${formatDuration(jitter)} later`
  return `, on this host ${formatDuration(computeStaggerSeconds(id, hostname(), jitter))} later`
}

/** Formats a time like `Sat 2026-11-28 02:00`, in the time zone of this host. */
function formatLocalTime(time: Date): string {
  const padToTwoDigits = (dateOrTimeNumber: number) => String(dateOrTimeNumber).padStart(2, '0')
  const weekdayName = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'][time.getDay()]
  const dateText = [time.getFullYear(), padToTwoDigits(time.getMonth() + 1), padToTwoDigits(time.getDate())].join('-')
  return `${weekdayName} ${dateText} ${padToTwoDigits(time.getHours())}:${padToTwoDigits(time.getMinutes())}`
}

const lastStateLabels: Readonly<Record<PreviousBackupState['kind'], string>> = {
  ended: 'ended',
  'at work': 'running',
  hangs: 'seems to hang',
  killed: 'killed',
  unknown: 'running or killed',
}

function formatLastBackup(lastBackup: ScheduleReport['last'], lastState: ScheduleReport['lastIs'], now: Date): string {
  if (!lastBackup) return 'no backup was started here yet'
  if ('trouble' in lastBackup) return `? ${lastBackup.trouble}`
  const startedText = `started ${formatAge(lastBackup.started, now)} ago`
  if (!lastBackup.ended) return `${startedText}; ${lastStateLabels[lastState ?? 'unknown']}`
  const { code: codeName, exit, what } = lastBackup.ended
  return codeName === 'DONE' ? `${startedText}: succeeded` : `${startedText}: ${codeName} (exit ${exit}): ${what}`
}

function formatNewestBackup(newestBackupLookup: NewestBackupLookup, now: Date): string {
  if ('unknown' in newestBackupLookup) return `? ${newestBackupLookup.unknown}`
  return newestBackupLookup.good
    ? `${newestBackupLookup.good.backup}, ${formatAge(newestBackupLookup.good.finished, now)} old`
    : explainNoGoodBackup(newestBackupLookup)
}

/** Returns an error that lists the problems, or undefined if there are none. */
export function scheduleProblemsError({ problems, next, cluster }: ScheduleReport): DcosctlError | undefined {
  if (problems.length === 0) return undefined
  return new DcosctlError('CHECK_FAILED', {
    what: `You can't rely on the backups of ${cluster}: ${problems.join('; ')}.`,
    state: 'Nothing was changed.',
    next,
  })
}

// Reports a cluster's schedule: whether it works, the next run, and the last.

import { existsSync } from 'node:fs'
import { hostname } from 'node:os'
import { DcosctlError } from '../base/errors.ts'
import type { ActionableProblem } from '../base/findings.ts'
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
import type { PreviousBackupState } from '../runs/backup-command/previous-backup.ts'
import type { Attempt, LastBackupRecord } from '../runs/backup-command/record.ts'
import { findUpkeepFailure, type UpkeepRecord } from '../runs/backup-command/upkeep-record.ts'
import { isCronDaemonRunning, noCronDaemon } from './cron-daemon.ts'
import { describeUpkeep } from './describe-upkeep.ts'
import { getScheduleUnitName } from './files.ts'
import { getInstalledUpkeep, getScheduleMetadata, type InstalledSchedule } from './installed.ts'
import type { ScheduleMetadata } from './managed-file.ts'
import { describeOtherSchedule, findSchedulesByOwner, renameClusterSuggestion } from './owner.ts'
import { getStateEnvironment, readScheduleResults } from './results.ts'
import {
  findBackupAgeProblem,
  findLastBackupProblem,
  findMissedScheduledBackup,
  findUpkeepProblems,
} from './schedule-health.ts'
import { findWhyScheduledBackupCannotStart } from './start-failure.ts'
import { getNextStarts } from './start-times.ts'
import { isUnitActive } from './systemctl.ts'

export interface ScheduleReport {
  readonly cluster: string
  readonly installed: readonly {
    readonly system: string
    readonly files: readonly { readonly path: string; readonly is: string }[]
    readonly facts: ScheduleMetadata | undefined
    readonly next: readonly string[]
    /** What it does after a backup, in words. */
    readonly afterwards: string
  }[]
  /** The record of the schedule's last backup: null if there was none, or `trouble` if the record can't be read. */
  readonly last: LastBackupRecord | null | { readonly trouble: string }
  /** The state of the last backup, or null if it is unknown. */
  readonly lastIs: PreviousBackupState['kind'] | null
  /** The schedule's last prune and verification. */
  readonly upkeep: UpkeepRecord['attempts']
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
  const { name: clusterName } = clusterFile.cluster
  const readableSchedule = installedSchedules.find(schedule => getScheduleMetadata(schedule))
  const scheduleMetadata = readableSchedule && getScheduleMetadata(readableSchedule)
  const stateHomeEnvironment = readableSchedule ? getStateEnvironment(readableSchedule) : process.env
  const [results, { newest: lookup, states: storeStates }, problemsPerSchedule] = await Promise.all([
    readableSchedule && readScheduleResults(readableSchedule, now),
    findNewestGoodBackupInAllStores(clusterFile, { ...process.env, ...stateHomeEnvironment }),
    Promise.all(installedSchedules.map(schedule => findScheduleProblems(schedule, now))),
  ])
  const { last = null, since, upkeep = {} } = results ?? {}
  const lastBackup = last && 'record' in last ? last : undefined
  const dueCutoff = lastBackup?.state.kind === 'at work' ? new Date(lastBackup.record.started) : now
  const problems = [
    ...(installedSchedules.length === 0 ? [nothingScheduled(clusterName, otherSchedule)] : problemsPerSchedule.flat()),
    lastBackup && findLastBackupProblem(lastBackup.record, lastBackup.state),
    scheduleMetadata && since && findBackupAgeProblem(lookup, { facts: scheduleMetadata, since }, dueCutoff, now),
    // Skip the problems of single stores if none answers, since that is reported above.
    ...storeStates.flatMap(({ problem }) =>
      problem && !('unknown' in lookup)
        ? { message: problem.message.replace(/\.$/, ''), suggestion: problem.suggestions[0] ?? '' }
        : [],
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
        afterwards: describeInstalledUpkeep(clusterFile, schedule),
      }
    }),
    last: last && 'record' in last ? last.record : last,
    lastIs: lastBackup?.state.kind ?? null,
    upkeep,
    newest: lookup,
    problems: problems.map(({ message }) => message),
    next: uniqueSuggestions(problems.map(({ suggestion }) => suggestion)),
  }
}

function describeInstalledUpkeep(clusterFile: ClusterFile, schedule: InstalledSchedule): string {
  const upkeep = getInstalledUpkeep(schedule)
  if (!upkeep) return 'None. To have it prune and verify, install the schedule again.'
  return describeUpkeep(clusterFile, upkeep.unprunedStores).replaceAll(/\s+/g, ' ')
}

function nothingScheduled(clusterName: string, otherSchedule: InstalledSchedule | undefined): ActionableProblem {
  const message = `nothing is scheduled for ${clusterName} on ${hostname()}`
  return otherSchedule
    ? { message: `${message}: ${describeOtherSchedule(otherSchedule)}`, suggestion: renameClusterSuggestion }
    : { message, suggestion: suggest`schedule it:  sudo dcosctl backup schedule --cron '0 4 * * *'` }
}

/** Finds files that are missing or edited, a daemon that is not running, or a backup that does not start. */
async function findSetupProblems(schedule: InstalledSchedule): Promise<readonly ActionableProblem[]> {
  const metadata = getScheduleMetadata(schedule)
  const reinstallStep = suggest`install it again:  sudo dcosctl backup schedule --cron ${metadata?.cron ?? '0 4 * * *'}`
  const problems: ActionableProblem[] = schedule.files.flatMap(({ path, seen: fileState }) => {
    if (fileState.kind === 'absent') return [{ message: `${path} is missing`, suggestion: reinstallStep }]
    if (fileState.kind === 'edited') return [{ message: `${path} was edited by hand`, suggestion: reinstallStep }]
    return fileState.kind === 'foreign'
      ? [{ message: `${path} was not written by dcosctl`, suggestion: reinstallStep }]
      : []
  })
  if (!metadata) return problems
  const missingPaths = [metadata.launcher, metadata.config].filter(path => !existsSync(path))
  for (const path of missingPaths) problems.push({ message: `${path} no longer exists`, suggestion: reinstallStep })
  if (schedule.system === 'cron' && !(await isCronDaemonRunning())) problems.push(noCronDaemon)
  const unit = `${getScheduleUnitName(metadata.cluster)}.timer`
  if (schedule.system === 'systemd' && !(await isUnitActive(unit)))
    problems.push({
      message: `${unit} is not active`,
      suggestion: suggest`start it:  sudo systemctl enable --now ${unit}`,
    })
  const startProblem = missingPaths.length > 0 ? undefined : await findWhyScheduledBackupCannotStart(schedule, metadata)
  return startProblem ? [...problems, startProblem] : problems
}

/** Returns the setup problems, or else a backup that did not start; and the failures of the upkeep. */
export async function findScheduleProblems(
  schedule: InstalledSchedule,
  now: Date,
): Promise<readonly ActionableProblem[]> {
  const [setupProblems, results] = await Promise.all([findSetupProblems(schedule), readScheduleResults(schedule, now)])
  const facts = getScheduleMetadata(schedule)
  if (!facts || !results) return setupProblems

  const upkeepProblems = findUpkeepProblems(results.upkeep, now)
  const { last, since } = results
  // TZ hides the host's time zone, which the schedule follows.
  const canTellIfMissed = process.env.TZ === undefined && !(last && 'trouble' in last)
  if (setupProblems.length > 0 || !canTellIfMissed) return [...setupProblems, ...upkeepProblems]

  const missedProblem = findMissedScheduledBackup(last?.record, { facts, since }, now)
  return missedProblem ? [missedProblem, ...upkeepProblems] : upkeepProblems
}

export function formatScheduleReport(
  {
    cluster,
    installed: installedSchedules,
    last,
    lastIs,
    upkeep,
    newest: newestBackupLookup,
    problems,
  }: ScheduleReport,
  now: Date,
): string {
  const scheduleLines = installedSchedules.flatMap(({ system, files, facts, next: starts, afterwards }) => [
    labelled('By', `${system}: ${files.map(({ path, is }) => `${path} (${fileStateLabels[is] ?? is})`).join(', ')}`),
    ...(facts ? [labelled('When', `${facts.cron}${formatJitter(facts)}, as ${facts.user}`)] : []),
    labelled('Upkeep', afterwards),
    ...(starts.length > 0 ? [labelled('Next', starts.map(time => formatLocalTime(new Date(time))).join(', '))] : []),
  ])
  return [
    ...(scheduleLines.length > 0 ? scheduleLines : [`Nothing is scheduled for ${cluster} on this host.`]),
    ...(scheduleLines.length > 0 ? [labelled('Last', formatLastBackup(last, lastIs, now))] : []),
    ...(upkeep.prune ? [labelled('Prune', formatUpkeep(upkeep.prune, now))] : []),
    ...(upkeep.verify ? [labelled('Verify', formatUpkeep(upkeep.verify, now))] : []),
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
  if (!lastBackup) return 'the schedule has not run yet'
  if ('trouble' in lastBackup) return `? ${lastBackup.trouble}`
  const startedText = `started ${formatAge(lastBackup.started, now)} ago`
  if (!lastBackup.ended) return `${startedText}; ${lastStateLabels[lastState ?? 'unknown']}`
  const { code: codeName, exit, what } = lastBackup.ended
  return codeName === 'DONE' ? `${startedText}: succeeded` : `${startedText}: ${codeName} (exit ${exit}): ${what}`
}

function formatUpkeep(attempt: Attempt, now: Date): string {
  const { started, ended } = attempt
  const startedText = `started ${formatAge(started, now)} ago`
  if (findUpkeepFailure(attempt, now) !== undefined) return `${startedText}: failed`
  return ended ? `${startedText}: ${ended.what}` : `${startedText}; running`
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

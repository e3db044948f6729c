// Reports a cluster's schedule: whether it works, the next run, and the last.

import { existsSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { because, DcosctlError } from '../base/errors.ts'
import { textColumns, wrap } from '../base/text/wrap.ts'
import { quoteIfNeeded } from '../clients/ssh/quote.ts'
import { ageOf, sayDuration } from '../cluster/config/duration.ts'
import type { ClusterFile } from '../cluster/config/schema.ts'
import { nextRuns } from '../formats/cron-expression.ts'
import { type Newest, newestGood, whyNone } from '../runs/backup/newest-good.ts'
import { type PreviousState, previousState } from '../runs/backup/previous-backup.ts'
import { type LastBackup, lastBackupPath, readLastBackup } from '../runs/backup/record.ts'
import { stagger } from '../runs/backup/stagger.ts'
import { cronDaemonRuns } from './cron-daemon.ts'
import { unitName } from './files.ts'
import { factsOf, type Installed, installedFor } from './installed.ts'
import type { ScheduleFacts } from './managed-file.ts'
import { lastProblem, missedStart, newestProblem, type ScheduleProblem } from './schedule-health.ts'
import { findStartFailure } from './start-failure.ts'
import { isActive } from './systemctl.ts'

export interface ScheduleReport {
  readonly cluster: string
  readonly installed: readonly {
    readonly system: string
    readonly files: readonly { readonly path: string; readonly is: string }[]
    readonly facts: ScheduleFacts | undefined
    readonly next: readonly string[]
  }[]
  /** The record of the last backup: null if there was none, or `trouble` if the record can't be read. */
  readonly last: LastBackup | null | { readonly trouble: string }
  /** The state of the last backup, or null if it is unknown. */
  readonly lastIs: PreviousState['is'] | null
  readonly newest: Newest
  /** The reasons why the next backup can't be relied on. Empty if all is well. */
  readonly problems: readonly string[]
  /** Suggested commands to fix the problems. */
  readonly next: readonly string[]
}

export const scheduleReport = async (file: ClusterFile, now: Date): Promise<ScheduleReport> =>
  reportOf(file, await installedFor(file.cluster.name), now)

export async function reportOf(file: ClusterFile, installed: readonly Installed[], now: Date): Promise<ScheduleReport> {
  const { name, id } = file.cluster
  const scheduled = installed.find(each => factsOf(each))
  const facts = scheduled && factsOf(scheduled)
  const environment = facts ? stateOf(facts) : process.env
  const [seen, { newest, states }, ofFiles, since] = await Promise.all([
    seeLast(lastBackupPath(environment, name), id, now),
    newestGood(file, { ...process.env, ...environment }),
    Promise.all(installed.map(each => scheduleProblems(each, now))),
    scheduled && writtenAt(scheduled),
  ])
  const begun = seen && 'record' in seen ? seen : undefined
  const until = begun?.stands.is === 'at work' ? new Date(begun.record.started) : now
  const problems = [
    ...(installed.length === 0 ? [nothingScheduled(name)] : ofFiles.flat()),
    begun && lastProblem(begun.record, begun.stands),
    facts && since && newestProblem(newest, { facts, since }, until, now),
    // Skip the problems of single stores if none answers, since that is reported above.
    ...states.flatMap(({ problem }) =>
      problem && !('unknown' in newest) ? { what: problem.says.replace(/\.$/, ''), next: problem.next[0] ?? '' } : [],
    ),
  ].filter(problem => problem !== undefined)
  return {
    cluster: name,
    installed: installed.map(each => {
      const its = factsOf(each)
      const next = its ? nextRuns({ text: its.cron }, 3, now).map(moment => moment.toISOString()) : []
      return {
        system: each.system,
        files: each.files.map(({ path, seen }) => ({ path, is: seen.is })),
        facts: its,
        next,
      }
    }),
    last: seen && 'record' in seen ? seen.record : seen,
    lastIs: begun?.stands.is ?? null,
    newest,
    problems: problems.map(({ what }) => what),
    next: [...new Set(problems.map(({ next }) => next))],
  }
}

type SeenLast = { readonly record: LastBackup; readonly stands: PreviousState } | { readonly trouble: string } | null

async function seeLast(path: string, id: string, now: Date): Promise<SeenLast> {
  try {
    const record = await readLastBackup(path, id)
    if (!record) return null
    const stands = await previousState(record, now)
    if (stands.is !== 'killed') return { record, stands }
    const again = await readLastBackup(path, id)
    if (again?.started === record.started && !again.ended) return { record, stands }
    return seeLast(path, id, now) // The backup ended between the two reads, so start over.
  } catch (error) {
    return { trouble: because(error) }
  }
}

async function writtenAt({ files }: Installed): Promise<Date> {
  const there = files.filter(({ seen }) => seen.is !== 'absent')
  const times = await Promise.all(there.map(async ({ path }) => (await stat(path)).mtimeMs))
  return new Date(Math.max(...times))
}

const nothingScheduled = (cluster: string): ScheduleProblem => ({
  what: `nothing is scheduled for ${cluster} on ${hostname()}`,
  next: "schedule it:  sudo dcosctl backup schedule --cron '0 2 * * *'",
})

/** Finds files that are missing or edited, a daemon that is not running, or a backup that does not start. */
async function problemsOf(installed: Installed): Promise<readonly ScheduleProblem[]> {
  const facts = factsOf(installed)
  const again = `install it again:  sudo dcosctl backup schedule --cron ${quoteIfNeeded(facts?.cron ?? '0 2 * * *')}`
  const problems: ScheduleProblem[] = installed.files.flatMap(({ path, seen }) => {
    if (seen.is === 'absent') return [{ what: `${path} is missing`, next: again }]
    if (seen.is === 'edited') return [{ what: `${path} was edited by hand`, next: again }]
    return seen.is === 'foreign' ? [{ what: `${path} was not written by dcosctl`, next: again }] : []
  })
  if (!facts) return problems
  const gone = [facts.launcher, facts.config].filter(path => !existsSync(path))
  for (const path of gone) problems.push({ what: `${path} no longer exists`, next: again })
  if (installed.system === 'cron' && !(await cronDaemonRuns()))
    problems.push({
      what: 'no cron daemon is running on this host',
      next: 'start it:  sudo systemctl enable --now cron || sudo systemctl enable --now crond',
    })
  const timer = `${unitName(facts.cluster)}.timer`
  if (installed.system === 'systemd' && !(await isActive(timer)))
    problems.push({ what: `${timer} is not active`, next: `start it:  sudo systemctl enable --now ${timer}` })
  const notStarted = gone.length > 0 ? undefined : await findStartFailure(installed, facts)
  return notStarted ? [...problems, notStarted] : problems
}

/** Returns the setup problems. If there are none, a backup that did not start is reported as a problem by itself. */
export async function scheduleProblems(installed: Installed, now: Date): Promise<readonly ScheduleProblem[]> {
  const [problems, facts] = [await problemsOf(installed), factsOf(installed)]
  // Skip the check if TZ is set: it hides the host's time zone, which the schedule follows.
  if (problems.length > 0 || !facts || process.env.TZ !== undefined) return problems
  const last = await readLastBackup(lastBackupPath(stateOf(facts), facts.cluster), facts.id).catch(() => undefined)
  const missed = last && missedStart(last, { facts, since: await writtenAt(installed) }, now)
  return missed ? [missed] : []
}

const stateOf = ({ home }: ScheduleFacts) => ({ XDG_STATE_HOME: join(home, '.local', 'state') })

export function scheduleText(
  { cluster, installed, last, lastIs, newest, problems }: ScheduleReport,
  now: Date,
): string {
  const lines = installed.flatMap(({ system, files, facts, next }) => [
    labelled('By', `${system}: ${files.map(({ path, is }) => `${path} (${said[is] ?? is})`).join(', ')}`),
    ...(facts ? [labelled('When', `${facts.cron}${sayJitter(facts)}, as ${facts.user}`)] : []),
    ...(next.length > 0 ? [labelled('Next', next.map(moment => sayLocal(new Date(moment))).join(', '))] : []),
  ])
  return [
    ...(lines.length > 0 ? lines : [`Nothing is scheduled for ${cluster} on this host.`]),
    labelled('Last', sayLast(last, lastIs, now)),
    labelled('Newest', sayGood(newest, now)),
    ...problems.map(problem => labelled('Problem', problem)),
  ].join('\n')
}

const labelled = (label: string, text: string): string =>
  wrap(label.padEnd(10) + text, textColumns, ' '.repeat(10)).join('\n')

const said: Readonly<Record<string, string>> = {
  'as-written': 'installed',
  edited: 'edited by hand',
  foreign: 'not written by dcosctl',
  absent: 'missing',
}

function sayJitter({ system, jitter, id }: ScheduleFacts): string {
  if (jitter === 0) return ''
  if (system === 'systemd') return `, up to ${sayDuration(jitter)} later`
  return `, on this host ${sayDuration(stagger(id, hostname(), jitter))} later`
}

/** Formats a time like `Sat 2026-11-28 02:00`, in the time zone of this host. */
function sayLocal(moment: Date): string {
  const two = (value: number) => String(value).padStart(2, '0')
  const day = ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'][moment.getDay()]
  const date = [moment.getFullYear(), two(moment.getMonth() + 1), two(moment.getDate())].join('-')
  return `${day} ${date} ${two(moment.getHours())}:${two(moment.getMinutes())}`
}

const saidOfLast: Readonly<Record<PreviousState['is'], string>> = {
  ended: 'ended',
  'at work': 'running',
  hangs: 'seems to hang',
  killed: 'killed',
  unknown: 'running or killed',
}

function sayLast(last: ScheduleReport['last'], lastIs: ScheduleReport['lastIs'], now: Date): string {
  if (!last) return 'no backup was started here yet'
  if ('trouble' in last) return `? ${last.trouble}`
  const began = `started ${ageOf(last.started, now)} ago`
  if (!last.ended) return `${began}; ${saidOfLast[lastIs ?? 'unknown']}`
  const { code, exit, what } = last.ended
  return code === 'DONE' ? `${began}: succeeded` : `${began}: ${code} (exit ${exit}): ${what}`
}

function sayGood(newest: Newest, now: Date): string {
  if ('unknown' in newest) return `? ${newest.unknown}`
  return newest.good ? `${newest.good.backup}, ${ageOf(newest.good.finished, now)} old` : whyNone(newest)
}

/** Returns an error that lists the problems, or undefined if there are none. */
export function scheduleFailure({ problems, next, cluster }: ScheduleReport): DcosctlError | undefined {
  if (problems.length === 0) return undefined
  return new DcosctlError('CHECK_FAILED', {
    what: `You can't rely on the backups of ${cluster}: ${problems.join('; ')}.`,
    state: 'Nothing was changed.',
    next,
  })
}

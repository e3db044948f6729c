// Formats stored runs for `run list` and `run show`.

import { formatDuration } from '../../base/text/durations.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { formatTable } from '../../base/text/table.ts'
import { colourize } from '../../base/text/terminal.ts'
import { formatBulletPoints, wrapProse } from '../../base/text/wrap.ts'
import { isSameProcessAlive } from '../../cluster/lock/process-alive.ts'
import { whoami } from '../../cluster/lock/whoami.ts'
import { findGate } from '../../engine/plan-parts.ts'
import type { ListedRun } from '../../engine/runs.ts'
import type { RunState } from '../../engine/state.ts'
import { findOverrideBan } from '../../plan/override.ts'
import { type LanePart, listDifferences, type PlanPart } from '../../plan/types.ts'
import type { LoadedRun } from '../find-run.ts'
import { hasRunTakenBackup, suggestForPausedRun } from './explain-outcome.ts'

interface RunRow {
  readonly run: string
  readonly status: string
  readonly title: string
  readonly lastAt: string | undefined
}

export const toRunTableRows = (listedRuns: readonly ListedRun[]): readonly RunRow[] =>
  listedRuns.map(listedRun => {
    if ('neverBegan' in listedRun) return { run: listedRun.run, status: 'not started', title: '', lastAt: undefined }
    if ('readError' in listedRun)
      return { run: listedRun.run, status: 'unreadable', title: listedRun.reason, lastAt: undefined }

    return {
      run: listedRun.run,
      status: getRunStatusLabel(listedRun.state),
      title: formatTitleWithStopReason(listedRun.state),
      lastAt: listedRun.lastAt,
    }
  })

function formatTitleWithStopReason(state: RunState): string {
  const { status, plan } = state
  if (status.is !== 'paused' && status.is !== 'failed') return `${plan.title}.`
  if (status.is === 'failed' && hasRunTakenBackup(state))
    return `${plan.title}. The backup is complete, but ${status.stop.reason}`
  return `${plan.title}. ${status.stop.reason}`
}

/**
 * Returns a run's status as one word. A journal says "running" forever if its process was killed; on the host where it
 * ran, this returns "interrupted" instead.
 */
export function getRunStatusLabel({ status, drivers: runProcesses }: RunState): string {
  const runProcess = runProcesses.at(-1)
  const isProcessDead = runProcess !== undefined && runProcess.host === whoami().host && !isSameProcessAlive(runProcess)
  return status.is === 'running' && isProcessDead ? 'interrupted' : status.is
}

export function formatRunTable(runRows: readonly RunRow[], useColours: boolean): string {
  const colourizeStatus = (runStatusLabel: string): string => {
    if (runStatusLabel === 'finished') return colourize.green(runStatusLabel, useColours)
    return runStatusLabel === 'paused' ? colourize.red(runStatusLabel, useColours) : runStatusLabel
  }
  const tableRows = runRows.map(({ run, status, title }) => [run, colourizeStatus(status), title])
  return formatTable(['run', 'status', 'what'], tableRows, [23, 11], useColours)
}

export function toRunJson({ run: runName, state, startedAt, lastAt }: LoadedRun) {
  return {
    run: runName,
    startedAt,
    lastAt,
    status: state.status,
    next: listNextSuggestions(state),
    drivers: state.drivers,
    steps: Object.fromEntries(state.steps),
    gates: Object.fromEntries(state.gates),
    rollings: Object.fromEntries(
      [...state.rollings].map(([id, { lanes, choices }]) => [id, { lanes: Object.fromEntries(lanes), choices }]),
    ),
    plan: state.plan,
  }
}

/** Formats a run for `run show`. `progressText` is a line that says how far the run is, if that is known. */
export function formatRunDetails({ run: runName, state, startedAt, lastAt }: LoadedRun, progressText?: string): string {
  const elapsedSeconds = (Date.parse(lastAt) - Date.parse(startedAt)) / 1000
  const lastRunProcess = state.drivers.at(-1)
  const resumeCount = state.drivers.length - 1
  const reportLines = [
    state.plan.title,
    `Run ${runName}: ${getRunStatusLabel(state)}. Started ${startedAt}, last activity ${formatDuration(elapsedSeconds)} later.`,
    `Run by ${lastRunProcess?.user} on ${lastRunProcess?.host}${formatResumeCount(resumeCount)}.`,
  ]
  if (progressText !== undefined) reportLines.push(`${progressText}.`)

  if (state.status.is === 'paused' || state.status.is === 'failed')
    reportLines.push(...wrapProse(`Stopped at ${state.status.stop.part}: ${state.status.stop.reason}`))
  if (state.status.is === 'paused') reportLines.push(...listOverrideLines(state))
  if (state.status.is === 'finished')
    reportLines.push(
      ...(state.status.behind ?? []).map(({ node, observed }) => `Joined meanwhile: ${node} ${observed}.`),
    )

  for (const stage of state.plan.stages) {
    reportLines.push('', stage.title, ...stage.parts.flatMap(part => partLines(part, state)))
  }

  const nextStepSuggestions = listNextSuggestions(state)
  if (nextStepSuggestions.length > 0) reportLines.push('', 'Try this:', ...formatBulletPoints(nextStepSuggestions))
  return reportLines.join('\n')
}

function formatResumeCount(count: number): string {
  if (count === 0) return ''
  return count === 1 ? ', resumed once' : `, resumed ${count} times`
}

/** Lists all that an override would accept, because the message of a pause shows only the first few findings. */
function listOverrideLines({ plan, gates, memory }: RunState): readonly string[] {
  const lines: string[] = []
  for (const [id, { is, verdict }] of gates) {
    if (!verdict || is !== 'unwell') continue
    if (findOverrideBan(findGate(plan, id), verdict)) continue

    const accepted = listDifferences(verdict).map(name => (memory.tasks.get(name)?.node ? `the lack of ${name}` : name))
    lines.push('', `An override of ${id} accepts:`, ...formatBulletPoints(accepted))
  }
  return lines
}

/**
 * Returns commands for continuing a paused or interrupted run. A backup gets none: backups are never continued, and the
 * next one cleans up.
 */
function listNextSuggestions(runState: RunState): readonly Suggestion[] {
  if (runState.status.is === 'paused') return suggestForPausedRun(runState.status.stop, runState)
  return getRunStatusLabel(runState) === 'interrupted' && runState.plan.onFailure === 'pause'
    ? [suggest`continue it:  dcosctl run resume`]
    : []
}

function partLines(part: PlanPart, runState: RunState): readonly string[] {
  if (part.kind !== 'rolling') return lanePartLines(part, runState, '  ')
  const rollingState = runState.rollings.get(part.id)
  return part.lanes.flatMap(({ node, parts: laneParts }) => {
    const laneState = rollingState?.lanes.get(node)
    const laneChoiceReasonText = laneState && laneState.is !== 'waiting' ? ` (${laneState.reason})` : ''
    const laneStepAndGateLines =
      laneState?.is === 'stopped' || laneState?.is === 'under-way'
        ? laneParts.flatMap(lanePart => lanePartLines(lanePart, runState, '      '))
        : []
    return [`  ${mark(laneState?.is ?? 'waiting')} ${node}${laneChoiceReasonText}`, ...laneStepAndGateLines]
  })
}

function lanePartLines(part: LanePart, state: RunState, indent: string): readonly string[] {
  if (part.kind === 'during') {
    return [part.open, ...part.parts, part.close].flatMap(innerPart => lanePartLines(innerPart, state, `${indent}  `))
  }
  const partStatus = (part.kind === 'step' ? state.steps : state.gates).get(part.id)?.is ?? 'not-started'
  return [`${indent}${mark(partStatus)} ${part.id}: ${part.title}`]
}

const mark = (partStatus: string): string =>
  ({
    finished: '+',
    passed: '+',
    started: '>',
    'under-way': '>',
    stopped: '!',
    dropped: '-',
    failed: '!',
    'in-doubt': '?',
    unwell: '!',
  })[partStatus] ?? '.'

// Renders the report of a run as an HTML page, from its journal alone. Pure.

import { formatRoughDuration } from '../../base/text/durations.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { toStoredSuggestion } from '../../base/text/suggestion.ts'
import type { JournaledEvent } from '../../engine/events.ts'
import type { RunState } from '../../engine/state.ts'
import { getPartLabels } from '../../plan/part-labels.ts'
import { describeRunEvent } from './describe-event.ts'
import { type Html, html, htmlDefinitionList, htmlPage, htmlTable } from './html.ts'
import { describeNodeProgress } from './node-progress.ts'
import { buildRunTimeline, createTimeScaleWithoutPauses, type RunPause, type RunTimeline } from './run-history.ts'

/** The most events in the log at the end of the page, so that a browser can handle it. */
const maxLogEvents = 5000

/**
 * Returns the HTML report of a run. `statusWord` is the run's state in one word.
 * @throws if the first event is not `run-started`
 */
export function renderRunReportHtml(events: readonly JournaledEvent[], state: RunState, statusWord: string): string {
  const [firstEvent] = events
  if (firstEvent?.event !== 'run-started') throw new Error('a journal begins with run-started')
  const { plan, drivers } = state
  const runStartEpochMs = Date.parse(firstEvent.at)
  const lastEventEpochMs = Date.parse(events.at(-1)?.at ?? firstEvent.at)
  const runTimeline = buildRunTimeline(firstEvent, events)
  const { seconds } = createTimeScaleWithoutPauses({ from: runStartEpochMs, to: lastEventEpochMs }, runTimeline.pauses)
  const userOnHostTexts = [...new Set(drivers.map(({ user, host }) => `${user} on ${host}`))]
  return htmlPage(
    `${plan.title} (${statusWord})`,
    html`<h1>${plan.title}</h1>
<p class="${statusWord === 'finished' ? 'good' : 'bad'}"><b>${statusWord}</b></p>
${describeNodeProgress(state).map(progressLine => html`<p>${progressLine}</p>`)}
${stopBox(state)}
${htmlDefinitionList([
  ['Cluster', [`${plan.cluster.name} (${plan.cluster.id})`]],
  ['Run', [state.run]],
  ['Run by', [userOnHostTexts.join(', ')]],
  ['Started', [formatUtcTime(runStartEpochMs)]],
  ['Last event', [formatUtcTime(lastEventEpochMs)]],
  ['Took', [`${formatRoughDuration(seconds)}${runTimeline.pauses.length > 0 ? ', without pauses' : ''}`]],
])}
<h2>Timeline</h2>
${timeline(runTimeline, { from: runStartEpochMs, to: lastEventEpochMs }, notStarted(state))}
<h2>Pauses</h2>
${pauseTable(runTimeline.pauses)}
<h2>Decisions</h2>
${decisionTable(events, state)}
<h2>Checks</h2>
${checkTable(runTimeline)}
<h2>Log</h2>
${log(events, state)}`,
  )
}

const formatUtcTime = (timeMs: number): string => `${new Date(timeMs).toISOString().slice(0, 19).replace('T', ' ')} UTC`
const orNone = (rows: readonly unknown[], tableHtml: Html): Html => (rows.length > 0 ? tableHtml : html`<p>None.</p>`)

function stopBox({ status }: RunState): Html {
  if (status.is === 'abandoned') return html`<div class="box bad">${status.by} gave up the run: ${status.reason}</div>`
  if (status.is !== 'paused' && status.is !== 'failed') return html``
  const { reason, suggestion } = status.stop
  return html`<div class="box bad"><p>${reason}</p>${suggestion ? html`<p>${toStoredSuggestion(suggestion)}</p>` : ''}</div>`
}

const notStarted = ({ rollings: rollingStates }: RunState): readonly string[] =>
  [...rollingStates.values()].flatMap(({ lanes }) =>
    [...lanes].flatMap(([nodeName, { is }]) => (is === 'waiting' ? [nodeName] : [])),
  )

function timeline(
  { spansByTrack, pauses }: RunTimeline,
  runPeriod: { readonly from: number; readonly to: number },
  unstartedNodeNames: readonly string[],
): Html {
  const { place, seconds } = createTimeScaleWithoutPauses(runPeriod, pauses)
  const formatPercent = (fraction: number): string => `${(fraction * 100).toFixed(2)}%`
  // Only numbers that we computed go into the style attribute.
  const renderBar = (barCssClass: string, barStartMs: number, barEndMs: number, tooltip: string): Html =>
    html`<i class="${barCssClass}" style="left:${formatPercent(place(barStartMs))};width:${formatPercent(place(barEndMs) - place(barStartMs))}" title="${tooltip}"></i>`
  const pauseMarks = pauses.map(({ from }) => renderBar('pause', from, from, 'paused'))
  const trackHtmlRows = [...spansByTrack].map(([trackName, spans]) => {
    const bars = spans.map(({ kind, from, to, title }) =>
      renderBar(kind, from, to, `${title}: ${formatRoughDuration((to - from) / 1000)}, from ${formatUtcTime(from)}`),
    )
    return html`<div class="track"><span>${trackName}</span><span class="bar">${[...bars, ...pauseMarks]}</span></div>`
  })
  const ticks = [0, 0.25, 0.5, 0.75, 1].map(fraction => html`<span>${formatRoughDuration(fraction * seconds)}</span>`)
  return html`<p class="key dim"><span><i></i>working</span> <span><i class="waiting"></i>being checked</span> <span><i class="failed"></i>failed</span> <span><i class="pause"></i>paused, see below</span></p>
${trackHtmlRows}
${unstartedNodeNames.map(node => html`<div class="track dim"><span>${node}</span><span>not started</span></div>`)}
<div class="track dim"><span></span><span class="ticks">${ticks}</span></div>`
}

const pauseTable = (pauses: readonly RunPause[]): Html =>
  orNone(
    pauses,
    htmlTable(
      ['from', 'for', 'why', 'continued by'],
      pauses.map(({ from, to, stop: stopReason, endedBy: endedByUser }) => [
        formatUtcTime(from),
        endedByUser === undefined ? 'until now' : formatRoughDuration((to - from) / 1000),
        stopReason?.reason ?? 'dcosctl ended without a message: it was killed, or its host went down',
        endedByUser ?? 'nobody yet',
      ]),
    ),
  )

const resolutions = {
  done: 'this step is done',
  'not-done': 'this step is not done',
  repair: 'repair this step',
} as const

/** Returns a table of the decisions that operators made before and during the run. */
function decisionTable(journalEvents: readonly JournaledEvent[], { plan }: RunState): Html {
  const partLabels = getPartLabels(plan)
  const getPartTitle = (partId: string): string => {
    const partLabel = partLabels.get(partId)
    return partLabel?.lane ? `${partLabel.lane.node}: ${partLabel.title}` : (partLabel?.title ?? partId)
  }
  const operatorDecisionRows = journalEvents.flatMap((event): readonly (readonly string[])[] => {
    const timeText = formatUtcTime(Date.parse(event.at))
    switch (event.event) {
      case 'overridden':
        return [[timeText, event.by, `continue although this check fails: ${getPartTitle(event.part)}`, event.reason]]
      case 'resolved':
        return [[timeText, event.by, `${resolutions[event.as]}: ${getPartTitle(event.part)}`, event.reason]]
      case 'node-dropped':
        return [
          [
            timeText,
            'Mesos',
            `${event.node} left the run`,
            event.inMaintenance ? 'down for maintenance' : `${event.id} is marked gone`,
          ],
        ]
      case 'held':
        return [[timeText, event.by, `put ${event.node} on hold`, event.reason]]
      case 'released':
        return [[timeText, event.by, `released ${event.node}`, '']]
      case 'run-abandoned':
        return [[timeText, event.by, 'gave up the run', event.reason]]
      default:
        return []
    }
  })
  const riskRows = plan.accepted.map(({ what, by, reason }) => ['before the start', by, `accepted: ${what}`, reason])
  const decisionRows = [...riskRows, ...operatorDecisionRows]
  return orNone(decisionRows, htmlTable(['when', 'who', 'what', 'reason'], decisionRows))
}

function checkTable({ slowChecks, firstTryPassCount }: RunTimeline): Html {
  const slowCheckRows = slowChecks.map(({ nodeOrStage, checkTitle, lastObservation, waitSeconds, outcome }) => [
    nodeOrStage,
    checkTitle,
    lastObservation,
    formatRoughDuration(waitSeconds),
    outcome,
  ])
  const firstTryPassText = `${firstTryPassCount} passed at once.`
  if (slowCheckRows.length === 0) return html`<p>${firstTryPassText}</p>`
  return html`<p>${firstTryPassText} ${slowCheckRows.length} had to wait:</p>
${htmlTable(['where', 'check', 'last seen', 'waited', 'ending'], slowCheckRows)}`
}

function log(journalEvents: readonly JournaledEvent[], { run: runName, plan }: RunState): Html {
  const partLabels = getPartLabels(plan)
  const logLines = journalEvents.slice(-maxLogEvents).flatMap(event => {
    const entry = describeRunEvent(event, partLabels)
    return entry
      ? [`${event.at.slice(0, 19).replace('T', ' ')} ${entry.nodeOrStage.padEnd(16)} ${toPrintableLine(entry.text)}`]
      : []
  })
  const logCaption =
    journalEvents.length > maxLogEvents
      ? `The last ${maxLogEvents} events. All of them: dcosctl run log ${runName}`
      : 'Times are UTC.'
  return html`<details open><summary>${journalEvents.length} events</summary><p class="dim">${logCaption}</p><pre>${logLines.join('\n')}</pre></details>`
}

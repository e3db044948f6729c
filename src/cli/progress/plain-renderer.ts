// Prints what a person follows, for logs and simple terminals: a line for each stage and node, and each warning.
// `>` begins, `+` done, `.` waits or takes long, `!` needs attention.

import { formatDuration } from '../../base/text/durations.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { wrapText } from '../../base/text/wrap.ts'
import type { TimestampedRunEvent } from '../../engine/events.ts'
import { wasLaneTouched } from '../../engine/lane-progress.ts'
import { listRollingParts } from '../../plan/estimate.ts'
import type { NodeName, PartId, Stage } from '../../plan/types.ts'
import { describeDroppedNode } from './describe-event.ts'
import { withLongWaitNotices } from './long-waits.ts'
import { getStageStatusMarks, isPartOver } from './marks.ts'
import { createProgressTracker, type ProgressTracker } from './progress-tracker.ts'
import type { RunRenderer, WriteText } from './renderer.ts'
import { formatWarning } from './warnings.ts'

export function createPlainRenderer(writeText: WriteText, maxColumns?: number): RunRenderer {
  let progressTracker: ProgressTracker | undefined
  let getOutlineLines: ReturnType<typeof createOutline> | undefined

  const printLine = (text: string, wrapIndent = ''): void =>
    writeText(`${wrapText(toPrintableLine(text), maxColumns ?? Number.POSITIVE_INFINITY, wrapIndent).join('\n')}\n`)
  const printAt = (isoTimestamp: string, lines: readonly string[]): void => {
    for (const line of lines) printLine(`${isoTimestamp.slice(11, 19)} ${line}`, ' '.repeat(11))
  }
  const trackEvent = (event: TimestampedRunEvent): void => {
    if (event.event === 'run-started') progressTracker = createProgressTracker(event)
    else progressTracker?.handleEvent(event)
  }

  const outlineRenderer: RunRenderer = {
    replay: pastEvents => pastEvents.forEach(trackEvent),
    emit(event) {
      const shownWarningCount = progressTracker?.warnings.length
      trackEvent(event)
      if (!progressTracker) return
      if (!getOutlineLines) {
        printLine(progressTracker.state.plan.title)
        printLine(`Run ${progressTracker.state.run}. Times are UTC, from ${event.at.slice(0, 10)} on.`)
        getOutlineLines = createOutline(progressTracker, Date.parse(event.at))
      }
      printAt(event.at, [...progressTracker.warnings.slice(shownWarningCount), ...getOutlineLines(event)])
    },
    close: async () => undefined,
  }
  return withLongWaitNotices(outlineRenderer, writeText, maxColumns)
}

/** Returns a function that gives the lines for each event, after `tracker` has seen it. Most events have none. */
function createOutline(tracker: ProgressTracker, startedMs: number): (event: TimestampedRunEvent) => readonly string[] {
  const { state, labels, timeLeftEstimator } = tracker
  const { stages } = state.plan
  const isStageOver = ({ parts }: Stage): boolean => parts.every(part => isPartOver(part, tracker))
  const unfinishedStages = new Set(stages.filter(stage => !isStageOver(stage)))
  const findRolling = (partId: PartId) => listRollingParts(state.plan).find(({ id }) => id === partId)
  const startByNode = new Map<NodeName, number>()
  const printedWaits = new Set<string>()
  let stageStartMs = startedMs
  let failedCount = 0

  function describeEndedStages(nowMs: number): readonly string[] {
    return [...unfinishedStages].filter(isStageOver).map(stage => {
      const stageDurationText = formatDuration((nowMs - stageStartMs) / 1000)
      unfinishedStages.delete(stage)
      stageStartMs = nowMs
      return getStageStatusMarks([stage], tracker)[0] === 'done'
        ? `+ ${stage.title} (${stageDurationText})`
        : `! ${stage.title}: a step has failed, and the run goes on (${stageDurationText})`
    })
  }

  /** While a node is at work, a wait means that the rollout is narrower than its plan allows. Other waits get notices. */
  function explainNarrowRollout(rollingId: PartId, reason: string): readonly string[] {
    const lanes = state.rollings.get(rollingId)?.lanes
    if (printedWaits.has(reason) || !lanes?.values().some(lane => lane.is === 'under-way')) return []
    printedWaits.add(reason)
    return [`. ${reason}`]
  }

  return event => {
    const eventMs = Date.parse(event.at)
    const since = (startMs = startedMs): string => formatDuration((eventMs - startMs) / 1000)
    const eventNodeName = 'part' in event ? labels.get(event.part)?.lane?.node : undefined
    switch (event.event) {
      case 'lane-started': {
        startByNode.set(event.node, eventMs)
        const stage = stages.find(({ id }) => id === labels.get(event.rolling)?.stage)
        return findRolling(event.rolling)?.order === 'any' ? [] : [`> ${event.node}: ${stage?.title}`]
      }
      case 'lane-finished': {
        const rollingPart = findRolling(event.rolling)
        // Nodes that go all at once share the line of their stage.
        if (!rollingPart || rollingPart.order === 'any') return describeEndedStages(eventMs)
        const progress = `${rollingPart.title}: ${timeLeftEstimator.formatProgress(rollingPart, eventMs)}`
        return [`+ ${event.node} (${since(startByNode.get(event.node))}). ${progress}`, ...describeEndedStages(eventMs)]
      }
      case 'lane-stopped': {
        // If the run stops because of it, its error gives the reason.
        const endsRun = ++failedCount === 1 && findRolling(event.rolling)?.budget.failures === 0 && !tracker.stopMessage
        if (!endsRun) return [formatWarning(event.stop.reason, event.node)]
        const title = labels.get(event.stop.part)?.title
        const lane = findRolling(event.rolling)?.lanes.find(({ node }) => node === event.node)
        return lane && !wasLaneTouched(tracker.state, lane)
          ? [`! ${event.node} was not touched: "${title}" did not pass`]
          : [`! ${event.node} has failed at "${title}"`]
      }
      case 'node-dropped':
        return [`! ${event.node} ${describeDroppedNode(event)}`, ...describeEndedStages(eventMs)]
      case 'gate-passed':
      case 'step-finished':
      case 'step-failed':
        return eventNodeName === undefined ? describeEndedStages(eventMs) : []
      case 'brought-back':
        return describeEndedStages(eventMs)
      case 'waiting':
        return explainNarrowRollout(event.part, event.text)
      case 'said':
        return event.isMilestone ? [`. ${eventNodeName ? `${eventNodeName}: ` : ''}${event.text}`] : []
      case 'stopping':
        return [formatWarning(event.text)]
      case 'run-finished':
        return [...describeEndedStages(eventMs), `It took ${since(tracker.runStartMs)}`]
      case 'run-paused':
        return [`Paused ${since(tracker.runStartMs)} after the start`]
      case 'run-failed':
        return [`Failed ${since(tracker.runStartMs)} after the start`]
      default:
        return []
    }
  }
}

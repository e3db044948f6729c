// Prints a line per event, for `run log` and `--verbose`.
// `>` started, `+` done or healthy, `?` not healthy yet, `=` about a node, `!` needs attention.

import { toPrintableLine } from '../../base/text/one-line.ts'
import { escapeControlCharacters } from '../../base/text/terminal.ts'
import type { TimestampedRunEvent } from '../../engine/events.ts'
import { createTimeLeftEstimator } from '../../engine/time-left.ts'
import { getPartLabels, type PlanPartLabel } from '../../plan/part-labels.ts'
import { listTopLevelParts, type PartId, type RollingPart } from '../../plan/types.ts'
import { describeRunEvent } from './describe-event.ts'
import type { RunRenderer, WriteText } from './renderer.ts'

/**
 * The maximum width of the column with node and stage names. A longer name pushes the rest of its line to the right.
 */
const maxColumnWidth = 16

export function createLogRenderer(writeRaw: WriteText): RunRenderer {
  const writeEscaped = (text: string) => writeRaw(escapeControlCharacters(text))
  let partLabels: ReadonlyMap<PartId, PlanPartLabel> = new Map()
  let rollingPartById: ReadonlyMap<PartId, RollingPart> = new Map()
  const estimator = createTimeLeftEstimator()
  let labelWidth = 0
  let lastPrintedDay: string | undefined

  const trackEvent = (event: TimestampedRunEvent): void => {
    estimator.handleEvent(event)
    if (event.event !== 'run-started') return
    partLabels = getPartLabels(event.plan)
    const planParts = listTopLevelParts(event.plan)
    rollingPartById = new Map(planParts.flatMap(part => (part.kind === 'rolling' ? [[part.id, part]] : [])))
    const labelLengths = [...partLabels.values()].map(({ lane, stage }) => (lane?.node ?? stage).length)
    labelWidth = labelLengths.reduce((widest, name) => Math.max(widest, Math.min(name, maxColumnWidth)), labelWidth)
  }

  return {
    replay: pastEvents => pastEvents.forEach(trackEvent),
    emit(event) {
      trackEvent(event)
      const labelAndText = describeRunEvent(event, partLabels)
      if (!labelAndText) return
      const eventDay = event.at.slice(0, 10)
      if (eventDay !== lastPrintedDay) writeEscaped(`${eventDay}, times are UTC\n`)
      lastPrintedDay = eventDay
      const rolling = event.event === 'lane-finished' ? rollingPartById.get(event.rolling) : undefined
      const etaSuffix = rolling ? ` (${rolling.title}: ${estimator.formatProgress(rolling, Date.parse(event.at))})` : ''
      const eventText = labelAndText.text.startsWith(' ')
        ? `    ${toPrintableLine(labelAndText.text)}`
        : toPrintableLine(labelAndText.text) + etaSuffix
      writeEscaped(`${event.at.slice(11, 19)} ${labelAndText.nodeOrStage.padEnd(labelWidth)} ${eventText}\n`)
    },
    close: async () => undefined,
  }
}

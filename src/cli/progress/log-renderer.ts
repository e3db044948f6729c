// Prints a line per event, for `run log` and `--verbose`.
// `>` started, `+` done or healthy, `?` not healthy yet, `=` about a node, `!` needs attention.

import { toPrintableLine } from '../../base/text/one-line.ts'
import { escapeControlCharacters } from '../../base/text/terminal.ts'
import type { TimestampedRunEvent } from '../../engine/events.ts'
import { listTopLevelParts, type PartId, type RollingPart } from '../../plan/types.ts'
import { describeRunEvent } from './describe-event.ts'
import type { RunRenderer, WriteText } from './renderer.ts'
import { createTimeLeftEstimator } from './time-left.ts'
import { getPartLabels, type PlanPartLabel } from './titles.ts'

/**
 * The maximum width of the column with node and stage names. A longer name pushes the rest of its line to the right.
 */
const maxColumnWidth = 16

export function createLogRenderer(writeRaw: WriteText): RunRenderer {
  const writeEscaped = (text: string) => writeRaw(escapeControlCharacters(text))
  let partLabels: ReadonlyMap<PartId, PlanPartLabel> = new Map()
  let rollingPartById: ReadonlyMap<PartId, RollingPart> = new Map()
  const estimator = createTimeLeftEstimator()
  let scopeWidth = 0
  let lastPrintedDay: string | undefined

  const trackEvent = (event: TimestampedRunEvent): void => {
    estimator.handleEvent(event)
    if (event.event !== 'run-started') return
    partLabels = getPartLabels(event.plan)
    const planParts = listTopLevelParts(event.plan)
    rollingPartById = new Map(planParts.flatMap(part => (part.kind === 'rolling' ? [[part.id, part]] : [])))
    const nameLengths = [...partLabels.values()].map(({ lane, stage }) => (lane?.node ?? stage).length)
    scopeWidth = nameLengths.reduce((maxWidth, name) => Math.max(maxWidth, Math.min(name, maxColumnWidth)), scopeWidth)
  }

  return {
    replay: pastEvents => pastEvents.forEach(trackEvent),
    emit(event) {
      trackEvent(event)
      const description = describeRunEvent(event, partLabels)
      if (!description) return
      const eventDay = event.at.slice(0, 10)
      if (eventDay !== lastPrintedDay) writeEscaped(`${eventDay}, times are UTC\n`)
      lastPrintedDay = eventDay
      const rolling = event.event === 'lane-finished' ? rollingPartById.get(event.rolling) : undefined
      const progress = rolling ? ` (${rolling.title}: ${estimator.formatProgress(rolling, Date.parse(event.at))})` : ''
      const eventText = description.text.startsWith(' ')
        ? `    ${toPrintableLine(description.text)}`
        : toPrintableLine(description.text) + progress
      writeEscaped(`${event.at.slice(11, 19)} ${description.nodeOrStage.padEnd(scopeWidth)} ${eventText}\n`)
    },
    close: async () => undefined,
  }
}

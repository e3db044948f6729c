// Prints a line per event, for `run log` and `--verbose`.
// `>` started, `+` done or healthy, `?` not healthy yet, `=` about a node, `!` needs attention.

import { toPrintableLine } from '../../base/text/one-line.ts'
import { escapeControlCharacters } from '../../base/text/terminal.ts'
import type { TimestampedRunEvent } from '../../engine/events.ts'
import type { PartId, RollingPart } from '../../plan/types.ts'
import { describeRunEvent } from './describe-event.ts'
import type { RunRenderer, WriteText } from './renderer.ts'
import { createTimeLeftEstimator } from './time-left.ts'
import { getPartLabels, type PlanPartLabel } from './titles.ts'

/**
 * The maximum width of the column with node and stage names. A longer name pushes the rest of its line to the right.
 */
const maxColumnWidth = 16

export function createLogRenderer(writeRaw: WriteText): RunRenderer {
  const write = (text: string) => writeRaw(escapeControlCharacters(text))
  let titles: ReadonlyMap<PartId, PlanPartLabel> = new Map()
  let rollings: ReadonlyMap<PartId, RollingPart> = new Map()
  const estimator = createTimeLeftEstimator()
  let column = 0
  let day: string | undefined

  const trackEvent = (event: TimestampedRunEvent): void => {
    estimator.handleEvent(event)
    if (event.event !== 'run-started') return
    titles = getPartLabels(event.plan)
    const parts = event.plan.stages.flatMap(stage => stage.parts)
    rollings = new Map(parts.flatMap(part => (part.kind === 'rolling' ? [[part.id, part]] : [])))
    const names = [...titles.values()].map(({ lane, stage }) => (lane?.node ?? stage).length)
    column = names.reduce((maxWidth, name) => Math.max(maxWidth, Math.min(name, maxColumnWidth)), column)
  }

  return {
    replay: events => events.forEach(trackEvent),
    emit(event) {
      trackEvent(event)
      const description = describeRunEvent(event, titles)
      if (!description) return
      const eventDay = event.at.slice(0, 10)
      if (eventDay !== day) write(`${eventDay}, times are UTC\n`)
      day = eventDay
      const rolling = event.event === 'lane-finished' ? rollings.get(event.rolling) : undefined
      const progress = rolling ? ` (${rolling.title}: ${estimator.formatProgress(rolling, Date.parse(event.at))})` : ''
      const text = description.text.startsWith(' ')
        ? `    ${toPrintableLine(description.text)}`
        : toPrintableLine(description.text) + progress
      write(`${event.at.slice(11, 19)} ${description.scope.padEnd(column)} ${text}\n`)
    },
    close: async () => undefined,
  }
}

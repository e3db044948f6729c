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
  const left = createTimeLeftEstimator()
  let column = 0
  let day: string | undefined

  const learn = (event: TimestampedRunEvent): void => {
    left.handleEvent(event)
    if (event.event !== 'run-started') return
    titles = getPartLabels(event.plan)
    const parts = event.plan.stages.flatMap(stage => stage.parts)
    rollings = new Map(parts.flatMap(part => (part.kind === 'rolling' ? [[part.id, part]] : [])))
    const names = [...titles.values()].map(({ lane, stage }) => (lane?.node ?? stage).length)
    column = names.reduce((widest, name) => Math.max(widest, Math.min(name, maxColumnWidth)), column)
  }

  return {
    replay: events => events.forEach(learn),
    emit(event) {
      learn(event)
      const answer = describeRunEvent(event, titles)
      if (!answer) return
      const today = event.at.slice(0, 10)
      if (today !== day) write(`${today}, times are UTC\n`)
      day = today
      const rolling = event.event === 'lane-finished' ? rollings.get(event.rolling) : undefined
      const progress = rolling ? ` (${rolling.title}: ${left.formatProgress(rolling, Date.parse(event.at))})` : ''
      const text = answer.text.startsWith(' ')
        ? `    ${toPrintableLine(answer.text)}`
        : toPrintableLine(answer.text) + progress
      write(`${event.at.slice(11, 19)} ${answer.where.padEnd(column)} ${text}\n`)
    },
    close: async () => undefined,
  }
}

// Prints a line per event, for logs and simple terminals.
// `>` started, `+` done or healthy, `?` not healthy yet, `=` about a node, `!` needs attention.

import { oneLine } from '../../base/text/one-line.ts'
import { escapeControls } from '../../base/text/terminal.ts'
import type { TimedEvent } from '../../engine/events.ts'
import type { PartId, Rolling } from '../../plan/types.ts'
import type { Renderer, Write } from './renderer.ts'
import { sentence } from './sentence.ts'
import { timeLeft } from './time-left.ts'
import { type Named, titlesOf } from './titles.ts'

/** Longer names push their line to the right. */
const widestColumn = 16

export function plainRenderer(writeRaw: Write): Renderer {
  const write = (text: string) => writeRaw(escapeControls(text))
  let titles: ReadonlyMap<PartId, Named> = new Map()
  let rollings: ReadonlyMap<PartId, Rolling> = new Map()
  const left = timeLeft()
  let column = 0
  let day: string | undefined

  const learn = (event: TimedEvent): void => {
    left.hear(event)
    if (event.event !== 'run-started') return
    titles = titlesOf(event.plan)
    const parts = event.plan.stages.flatMap(stage => stage.parts)
    rollings = new Map(parts.flatMap(part => (part.kind === 'rolling' ? [[part.id, part]] : [])))
    const names = [...titles.values()].map(({ lane, stage }) => (lane?.node ?? stage).length)
    column = names.reduce((widest, name) => Math.max(widest, Math.min(name, widestColumn)), column)
  }

  return {
    past: events => events.forEach(learn),
    tell(event) {
      learn(event)
      const said = sentence(event, titles)
      if (!said) return
      const today = event.at.slice(0, 10)
      if (today !== day) write(`${today}, times are UTC\n`)
      day = today
      const rolling = event.event === 'lane-finished' ? rollings.get(event.rolling) : undefined
      const progress = rolling ? ` (${rolling.title}: ${left.say(rolling, Date.parse(event.at))})` : ''
      const text = said.text.startsWith(' ') ? `    ${oneLine(said.text)}` : oneLine(said.text) + progress
      write(`${event.at.slice(11, 19)} ${said.where.padEnd(column)} ${text}\n`)
    },
    close: async () => undefined,
  }
}

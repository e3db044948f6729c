// Shows a run as a live display that is redrawn in place.

import { because } from '../../base/errors.ts'
import { escapeControls } from '../../base/text/terminal.ts'
import type { TimedEvent } from '../../engine/events.ts'
import { plainRenderer } from './plain-renderer.ts'
import type { Renderer } from './renderer.ts'
import { screenContent } from './rows.ts'
import { Screen } from './screen.ts'
import { type Watch, watch } from './watch.ts'
import { writeTo } from './write-to.ts'

/** The clock and the environment variables, which tests replace. */
export interface Surroundings {
  now(): Date
  readonly environment: NodeJS.ProcessEnv
}

const real: Surroundings = { now: () => new Date(), environment: process.env }

/** The final frame scrolls like ordinary text, so it needs no height limit. */
const endless = Number.POSITIVE_INFINITY

/**
 * The renderer never throws. If drawing fails, it falls back to a line per event; if the terminal is gone, it stops
 * writing. The run continues either way, and its journal is complete.
 */
export function screenRenderer(stream: NodeJS.WriteStream, { now, environment }: Surroundings = real): Renderer {
  let first: Extract<TimedEvent, { event: 'run-started' }> | undefined
  let watching: Watch | undefined
  let drawing: Promise<void> | undefined
  let state: 'drawn' | 'lines' | 'gone' | 'closed' = 'drawn'
  const write = writeTo(stream)
  const lines = plainRenderer(write)

  const screen = (last: boolean): Screen =>
    new Screen(
      stream,
      {
        colours: stream.hasColors(16, environment),
        look: () =>
          watching
            ? screenContent(watching, last ? endless : stream.rows, now().getTime())
            : { head: [], rows: [], foot: [] },
        failed: drawLines,
      },
      last,
    )
  const live = screen(false)

  const showCursor = (): void => write('\u001b[?25h')
  stream.on('error', () => {
    if (state === 'gone') return
    state = 'gone'
    live.end()
  })

  function drawLines(error: unknown): void {
    if (state !== 'drawn') return
    state = 'lines'
    live.end()
    write(escapeControls(`The progress display failed; continuing with plain lines. ${because(error)}\n`))
    if (first) lines.past([first])
  }

  function hear(event: TimedEvent): void {
    if (event.event === 'run-started') {
      first = event
      watching = watch(event)
    } else watching?.hear(event)
  }

  function draw(): void {
    if (drawing || !watching) return
    process.once('exit', showCursor)
    drawing = live.render().catch(drawLines)
  }

  return {
    past(events) {
      events.forEach(hear)
      draw()
    },
    tell(event) {
      if (state === 'lines') lines.tell(event)
      if (state !== 'drawn') return
      hear(event)
      draw()
    },
    async close() {
      await drawing
      process.off('exit', showCursor)
      live.end()
      if (state !== 'drawn' || !drawing) return
      try {
        const last = screen(true)
        await last.render()
        last.end()
        state = 'closed'
      } catch (error) {
        drawLines(error)
      }
    },
  }
}

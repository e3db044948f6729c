// Shows a run as a live display that is redrawn in place.

import { errorMessage } from '../../base/errors.ts'
import { escapeControlCharacters } from '../../base/text/terminal.ts'
import type { TimestampedRunEvent } from '../../engine/events.ts'
import { createLogRenderer } from './log-renderer.ts'
import { createProgressTracker, type ProgressTracker } from './progress-tracker.ts'
import type { RunRenderer } from './renderer.ts'
import { buildProgressScreenContent } from './rows.ts'
import { ProgressScreen } from './screen.ts'
import { createWriterIgnoringStreamErrors } from './stream-failure.ts'

/** The clock and the environment variables, which tests replace. */
export interface ScreenEnvironment {
  now(): Date
  readonly envVariables: NodeJS.ProcessEnv
}

const realEnvironment: ScreenEnvironment = { now: () => new Date(), envVariables: process.env }

/** The final frame scrolls like ordinary text, so it needs no height limit. */
const unlimitedHeight = Number.POSITIVE_INFINITY

/**
 * Creates the live progress display for a terminal. It never throws: if drawing fails, it falls back to a line per
 * event; if the terminal is gone, it stops writing. The run continues either way, and its journal is complete.
 */
export function createScreenRenderer(
  terminalStream: NodeJS.WriteStream,
  { now, envVariables }: ScreenEnvironment = realEnvironment,
): RunRenderer {
  let runStartedEvent: Extract<TimestampedRunEvent, { event: 'run-started' }> | undefined
  let tracker: ProgressTracker | undefined
  let hasBegunDrawing = false
  let displayState: 'drawn' | 'lines' | 'gone' | 'closed' = 'drawn'
  const write = createWriterIgnoringStreamErrors(terminalStream)
  const fallbackLogRenderer = createLogRenderer(write)

  const createScreen = (isFinalFrame: boolean): ProgressScreen =>
    new ProgressScreen(
      terminalStream,
      {
        hasColours: terminalStream.hasColors(16, envVariables),
        getContent: () =>
          tracker
            ? buildProgressScreenContent(tracker, isFinalFrame ? unlimitedHeight : terminalStream.rows, now().getTime())
            : { header: [], rows: [], foot: [] },
        onError: drawLines,
      },
      isFinalFrame,
    )
  const liveScreen = createScreen(false)

  const showCursor = (): void => write('\u001b[?25h')
  terminalStream.on('error', () => {
    if (displayState === 'gone') return
    displayState = 'gone'
    liveScreen.end()
  })

  function drawLines(error: unknown): void {
    if (displayState !== 'drawn') return
    displayState = 'lines'
    liveScreen.end()
    write(escapeControlCharacters(`The progress display failed; continuing with plain lines. ${errorMessage(error)}\n`))
    if (runStartedEvent) fallbackLogRenderer.replay([runStartedEvent])
  }

  function track(event: TimestampedRunEvent): void {
    if (event.event === 'run-started') {
      runStartedEvent = event
      tracker = createProgressTracker(event)
    } else tracker?.handleEvent(event)
  }

  function draw(): void {
    if (hasBegunDrawing || !tracker || displayState !== 'drawn') return
    hasBegunDrawing = true
    process.once('exit', showCursor)
    liveScreen.render()
  }

  return {
    replay(pastEvents) {
      pastEvents.forEach(track)
      draw()
    },
    emit(event) {
      if (displayState === 'lines') fallbackLogRenderer.emit(event)
      if (displayState !== 'drawn') return
      track(event)
      draw()
    },
    async close() {
      process.off('exit', showCursor)
      liveScreen.end()
      if (displayState !== 'drawn' || !hasBegunDrawing) return
      try {
        createScreen(true).print()
        displayState = 'closed'
      } catch (error) {
        drawLines(error)
      }
    },
  }
}

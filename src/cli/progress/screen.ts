// Draws rows on a terminal with listr2's default renderer.
// The engine runs the parts, not listr2: gates can repeat, and lanes start in any order. So the renderer has no tasks,
// and `create` makes each frame from the rows.

import { styleText } from 'node:util'
import { DefaultRenderer, ListrEventManager, ListrLogger, ProcessOutput, Spinner } from 'listr2'
import { bufferDebugLines } from '../../base/debug-log.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { wrapText } from '../../base/text/wrap.ts'
import type { ScreenRow, StatusMark } from './marks.ts'
import type { ProgressScreenContent } from './rows.ts'

const frameIntervalMs = 200

class SlowSpinner extends Spinner {
  override start(redrawFrame?: () => void): void {
    super.start(redrawFrame, frameIntervalMs)
  }
}

/** Stops listr2 from capturing other output to the stream, which would be lost if the process died. */
class Terminal extends ProcessOutput {
  override hijack(): void {
    this.toStdout('\u001b[?25l', false)
  }
  override release(): void {
    this.toStdout('\u001b[?25h', false)
  }
}

/** Clears the screen. Needed after a resize, when terminals disagree about where the last frame's lines are. */
const emptyScreen = '\u001b[2J\u001b[H'

/** A width that turns off dcosctl's own line wrapping, because listr2 truncates the lines itself. */
const unlimitedWidth = Number.POSITIVE_INFINITY

export interface ProgressScreenOptions {
  readonly hasColours: boolean
  /** Called before each frame. */
  getContent(): ProgressScreenContent
  /** Called when drawing fails. Drawing is not tried again. */
  onError(error: unknown): void
}

export class ProgressScreen extends DefaultRenderer {
  readonly #spinner: Spinner
  readonly #stream: NodeJS.WriteStream
  readonly #options: ProgressScreenOptions
  #lastColumnCount: number
  readonly #isFinal: boolean
  #isDrawn = false
  #hasEnded = false
  #debugBuffer: ReturnType<typeof bufferDebugLines> | undefined

  /**
   * If `isFinalFrame` is true, the screen is drawn once and left on the terminal. Otherwise it is redrawn, cut to the
   * width, and erased at the end.
   */
  constructor(terminalStream: NodeJS.WriteStream, options: ProgressScreenOptions, isFinalFrame: boolean) {
    const spinner = new SlowSpinner()
    super(
      [],
      {
        formatOutput: isFinalFrame ? 'wrap' : 'truncate',
        lazy: isFinalFrame,
        clearOutput: !isFinalFrame,
        spinner,
        logger: new ListrLogger({ useIcons: true, processOutput: new Terminal(terminalStream, terminalStream) }),
      },
      new ListrEventManager(),
    )
    this.#spinner = spinner
    this.#stream = terminalStream
    this.#options = options
    this.#isFinal = isFinalFrame
    this.#lastColumnCount = terminalStream.columns
  }

  override async render(): Promise<void> {
    await super.render()
    this.#isDrawn = true
    if (this.#hasEnded) this.end()
    else this.#debugBuffer ??= bufferDebugLines()
  }

  /** Stops drawing and prints the buffered debug lines. Safe to call more than once. */
  override end(): void {
    this.#hasEnded = true
    this.#erase()
    this.#debugBuffer?.release()
  }

  override update(): void {
    try {
      if (this.#stream.columns !== this.#lastColumnCount) this.#stream.write(emptyScreen)
      this.#lastColumnCount = this.#stream.columns
      const debugLines = this.#debugBuffer?.take()
      if (debugLines) this.#printAbove(debugLines)
      else super.update()
    } catch (error) {
      this.#options.onError(error)
    }
  }

  #erase(): void {
    if (this.#isDrawn) super.end()
    this.#isDrawn = false
  }

  #printAbove(text: string): void {
    this.#erase()
    this.#stream.write(text)
    this.render()
      .then(() => this.#isDrawn && super.update())
      .catch(this.#options.onError)
  }

  override create(): string {
    const { header, rows, foot }: ProgressScreenContent = this.#options.getContent()
    const line = (text: string): string[] => this.format(toPrintableLine(text), '', 0)
    const wrapLine = (text: string): string[] => wrapText(toPrintableLine(text), this.#stream.columns - 2).flatMap(line)
    return [...header.flatMap(line), ...rows.flatMap(row => this.#formatRow(row, 0)), ...foot.flatMap(wrapLine)].join(
      '\n',
    )
  }

  #formatRow({ mark, lines, rows }: ScreenRow, level: number): string[] {
    const [stillIcon, colour] = icons[mark]
    const icon = mark === 'under-way' && rows.length === 0 ? this.#spinner.fetch() : stillIcon
    // listr2's own colours ask whether stdout is a terminal, but this screen is on stderr.
    const shownIcon = this.#options.hasColours ? styleText(colour, icon, { validateStream: false }) : icon
    const width = this.#isFinal ? this.#stream.columns - 6 - 2 * level : unlimitedWidth
    const title = lines.flatMap(text => wrapText(toPrintableLine(text), width)).join('\n')
    return [...this.format(title, shownIcon, level), ...rows.flatMap(row => this.#formatRow(row, level + 1))]
  }
}

const icons = {
  'not-begun': ['·', 'dim'],
  'under-way': ['❯', 'yellow'],
  done: ['✔', 'green'],
  stopped: ['✖', 'red'],
  stands: ['‖', 'yellow'],
} as const satisfies Record<StatusMark, unknown>

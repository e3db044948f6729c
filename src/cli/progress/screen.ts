// Draws rows on a terminal with listr2's default renderer.
// The engine runs the parts, not listr2: gates can repeat, and lanes start in any order. So the renderer has no tasks,
// and each frame is made from the rows.

import { styleText } from 'node:util'
import { ANSI_ESCAPE_CODES, DefaultRenderer, ListrEventManager, ListrLogger, ProcessOutput, Spinner } from 'listr2'
import { bufferDebugLines } from '../../base/debug-log.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import { wrapText } from '../../base/text/wrap.ts'
import type { ScreenRow, StatusMark } from './marks.ts'
import type { ProgressScreenContent } from './rows.ts'

const frameIntervalMs = 200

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
  readonly #spinner = new Spinner()
  readonly #terminal: ProcessOutput
  readonly #stream: NodeJS.WriteStream
  readonly #options: ProgressScreenOptions
  #lastColumnCount: number
  readonly #isFinal: boolean
  #isCursorHidden = false
  #debugBuffer: ReturnType<typeof bufferDebugLines> | undefined

  /**
   * If `isFinalFrame` is true, the screen is for `print`, and its lines are wrapped. Otherwise it is for `render`, and
   * they are cut to the width.
   */
  constructor(terminalStream: NodeJS.WriteStream, options: ProgressScreenOptions, isFinalFrame: boolean) {
    // It is never told to hijack the stream: output that it has captured would be lost if the process died.
    const processOutput = new ProcessOutput(terminalStream, terminalStream)
    super(
      [],
      { formatOutput: isFinalFrame ? 'wrap' : 'truncate', logger: new ListrLogger({ useIcons: true, processOutput }) },
      new ListrEventManager(),
    )
    this.#terminal = processOutput
    this.#stream = terminalStream
    this.#options = options
    this.#isFinal = isFinalFrame
    this.#lastColumnCount = terminalStream.columns
  }

  /** Draws the screen once, and leaves it on the terminal. */
  print(): void {
    this.#terminal.persist(this.#createFrame())
  }

  /** Redraws the screen until `end`. */
  override render(): void {
    this.#debugBuffer = bufferDebugLines()
    this.#spinner.start(() => this.update(), frameIntervalMs)
  }

  /** Erases the screen and prints the buffered debug lines. Safe to call more than once. */
  override end(): void {
    const debugBuffer = this.#debugBuffer
    if (!debugBuffer) return
    this.#debugBuffer = undefined
    this.#spinner.stop()
    this.#terminal.clear()
    this.#stream.write(ANSI_ESCAPE_CODES.CURSOR_SHOW)
    debugBuffer.release()
  }

  override update(): void {
    try {
      if (this.#stream.columns !== this.#lastColumnCount) this.#stream.write(emptyScreen)
      this.#lastColumnCount = this.#stream.columns
      if (!this.#isCursorHidden) this.#stream.write(ANSI_ESCAPE_CODES.CURSOR_HIDE)
      this.#isCursorHidden = true
      // First, so that no debug line is taken and then lost if this fails.
      const frame = this.#createFrame()
      this.#terminal.persist(this.#debugBuffer?.take() ?? '', frame)
    } catch (error) {
      this.#options.onError(error)
    }
  }

  #createFrame(): string {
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
    return [...this.format(title, shownIcon, 2 * level), ...rows.flatMap(row => this.#formatRow(row, level + 1))]
  }
}

const icons = {
  'not-begun': ['·', 'dim'],
  'under-way': ['❯', 'yellow'],
  done: ['✔', 'green'],
  stopped: ['✖', 'red'],
  stands: ['‖', 'yellow'],
} as const satisfies Record<StatusMark, unknown>

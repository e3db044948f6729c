// Draws rows on a terminal with listr2's default renderer.
// The engine runs the parts, not listr2: gates can repeat, and lanes start in any order. So the
// tasks never run; each frame sets their titles, states and subtasks from the rows.

import {
  DefaultRenderer,
  type ListrDefaultRendererTask,
  ListrEventManager,
  ListrLogger,
  ProcessOutput,
  Spinner,
} from 'listr2'
import { holdDebugLines } from '../../base/debug-log.ts'
import { oneLine } from '../../base/text/one-line.ts'
import { wrap } from '../../base/text/wrap.ts'
import type { ScreenContent } from './rows.ts'
import { colouring, icons } from './screen-style.ts'
import { setTasks } from './screen-tasks.ts'

/** In milliseconds. */
const frameIntervalMs = 200

class SlowSpinner extends Spinner {
  override start(draw?: () => void): void {
    super.start(draw, frameIntervalMs)
  }
}

/** listr2 would capture other output to the stream, and lose it if the process died. */
class Terminal extends ProcessOutput {
  override hijack(): void {
    this.toStdout('\u001b[?25l', false)
  }
  override release(): void {
    this.toStdout('\u001b[?25h', false)
  }
}

/** After a resize, terminals disagree about where the lines of the last frame are. */
const emptyScreen = '\u001b[2J\u001b[H'

/** listr2 cuts the lines itself. */
const endless = Number.POSITIVE_INFINITY

export interface ScreenOptions {
  readonly colours: boolean
  /** Called before each frame. */
  look(): ScreenContent
  /** Drawing failed and is not tried again. */
  failed(error: unknown): void
}

export class Screen extends DefaultRenderer {
  readonly #tasks: ListrDefaultRendererTask[]
  readonly #stream: NodeJS.WriteStream
  readonly #options: ScreenOptions
  #columns: number
  readonly #isLast: boolean
  #isDrawn = false
  #debugLines: ReturnType<typeof holdDebugLines> | undefined

  /**
   * `last`: drawn once and left on the terminal. Otherwise redrawn, cut to the width, and removed
   * at the end.
   */
  constructor(stream: NodeJS.WriteStream, options: ScreenOptions, last: boolean) {
    const tasks: ListrDefaultRendererTask[] = []
    super(
      tasks,
      {
        formatOutput: last ? 'wrap' : 'truncate',
        lazy: last,
        clearOutput: !last,
        spinner: new SlowSpinner(),
        logger: new ListrLogger({ useIcons: true, processOutput: new Terminal(stream, stream) }),
        icon: icons,
        color: colouring(options.colours),
      },
      new ListrEventManager(),
    )
    this.#tasks = tasks
    this.#stream = stream
    this.#options = options
    this.#isLast = last
    this.#columns = stream.columns
  }

  override async render(): Promise<void> {
    await super.render()
    this.#isDrawn = true
    this.#debugLines = holdDebugLines()
  }

  /** Can be called again. */
  override end(): void {
    if (this.#isDrawn) super.end()
    this.#isDrawn = false
    this.#debugLines?.release()
  }

  override update(): void {
    try {
      if (this.#stream.columns !== this.#columns) this.#stream.write(emptyScreen)
      this.#columns = this.#stream.columns
      this.#printAbove(this.#debugLines?.take() ?? '')
      super.update()
    } catch (error) {
      this.#options.failed(error)
    }
  }

  /** listr2 keeps its log-update private, which alone knows how many rows to erase. */
  #printAbove(text: string): void {
    if (text === '') return
    const updater: { clear(): void } = Reflect.get(this, 'updater')
    updater.clear()
    this.#stream.write(text)
  }

  override create(options?: Parameters<DefaultRenderer['create']>[0]): string {
    const { head, rows, foot }: ScreenContent = this.#options.look()
    setTasks(this.#tasks, rows, this.#isLast ? this.#stream.columns - 6 : endless)
    const line = (text: string): string[] => this.format(oneLine(text), '', 0)
    const whole = (text: string): string[] => wrap(oneLine(text), this.#stream.columns - 2).flatMap(line)
    return [...head.flatMap(line), super.create(options), ...foot.flatMap(whole)].join('\n')
  }
}

// The interface for displaying the events of a run.
import { escapeControlCharacters } from '../../base/text/terminal.ts'
import type { TimestampedRunEvent } from '../../engine/events.ts'
import type { PartId } from '../../plan/types.ts'

export interface RunRenderer {
  emit(event: TimestampedRunEvent): void
  /** See `EnginePorts`. */
  lookingAt?(partId: PartId): void
  /** Called once, before `emit`, with the events from before this process took over the run. */
  replay(pastEvents: readonly TimestampedRunEvent[]): void
  /** Releases the terminal. Nothing is shown afterwards. */
  close(): Promise<void>
}

export type WriteText = (text: string) => void

/** Prints each event as a line of JSON, for programs that watch a run. */
export const createJsonRenderer = (writeText: WriteText): RunRenderer => ({
  emit: event => writeText(escapeControlCharacters(`${JSON.stringify(event)}\n`)),
  replay: () => undefined,
  close: async () => undefined,
})

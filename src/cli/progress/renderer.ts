// The interface of everything that shows a run.
import type { TimedEvent } from '../../engine/events.ts'

export interface Renderer {
  tell(event: TimedEvent): void
  /** Called first, once, with the events before this process drove the run. */
  past(events: readonly TimedEvent[]): void
  /** Releases the terminal. Nothing is shown afterwards. */
  close(): Promise<void>
}

export type Write = (text: string) => void

// Decides whether a failed copy of an object is tried again, and from which node.

import { ScriptFailedError } from '../../clients/ssh/errors.ts'
import { timeoutExitCode } from '../../cluster/dcos/programs.ts'
import { isTransientOutage } from '../../cluster/discovery/outage.ts'

/**
 * The number of attempts to copy an object from one source; each extra source adds one. Files in use can be moved or
 * deleted during the copy.
 */
const maxAttempts = 3

/** If a program hangs on one node, the next node is tried only within this time after the copy started. */
const retryHungWithinMs = 100_000

type RetryDecision = 'retry-now' | 'retry-after-pause' | 'give-up'

/** The attempts to copy one object. They rotate through the sources, so that a node that restarts gets another chance. */
export class CopyAttempts {
  readonly #sources: readonly string[]
  readonly #maxOutageMs: number
  readonly #startMs = performance.now()
  readonly #hungNodes = new Set<string | undefined>()
  #sourceIndex = 0
  #failureCount = 0
  /** The time when a source was first found down. Undefined once any source has opened again. */
  #outageStartMs: number | undefined

  constructor(sources: readonly string[], maxOutageMs: number) {
    this.#sources = sources
    this.#maxOutageMs = maxOutageMs
  }

  /** The node to try now. */
  get source(): string | undefined {
    return this.#sources[this.#sourceIndex]
  }

  endOutage(): void {
    this.#outageStartMs = undefined
  }

  /** Records the failure of the current source, and moves on to the next one. */
  decideAfterFailure(error: unknown, { isSourceOpen }: { readonly isSourceOpen: boolean }): RetryDecision {
    const hasHung = error instanceof ScriptFailedError && error.exit === timeoutExitCode
    if (hasHung) {
      this.#hungNodes.add(this.source)
      if (this.#hungNodes.size === this.#sources.length) return 'give-up'
      if (performance.now() - this.#startMs > retryHungWithinMs) return 'give-up'
    }

    // A source that is down uses up time rather than attempts, because it may be restarting.
    const isSourceDown = !isSourceOpen && isTransientOutage(error)
    if (isSourceDown) this.#outageStartMs ??= performance.now()
    else this.#failureCount += 1
    this.#sourceIndex = (this.#sourceIndex + 1) % this.#sources.length

    if (this.#failureCount >= maxAttempts + this.#sources.length - 1) return 'give-up'
    if (this.#outageStartMs === undefined) return 'retry-now'
    // During an outage, each round tries all sources before it pauses, because another one may be up.
    const isRoundOver = this.#sourceIndex === 0
    if (!isRoundOver) return 'retry-now'
    if (performance.now() - this.#outageStartMs >= this.#maxOutageMs) return 'give-up'
    return 'retry-after-pause'
  }
}

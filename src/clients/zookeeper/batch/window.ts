// Adapts the number of unanswered requests to the speed of the server.

/**
 * The most unanswered requests at a time. A server stops reading from all clients at 1000 queued requests
 * (ZooKeeperServer.java, globalOutstandingLimit).
 */
const maxSize = 512
const minSize = 64
/** The tolerated delay above the quickest response. Our own requests alone never cause that much. */
const maxQueueingMs = 60

export class AdaptiveRequestWindow {
  size = maxSize / 2
  #quickest = Number.POSITIVE_INFINITY
  #halvedAt = Number.NEGATIVE_INFINITY

  /** Adjusts the window after a response. Both arguments are in milliseconds. */
  answered(latencyMs: number, now: number): void {
    if (latencyMs < this.#quickest) this.#quickest = latencyMs
    if (latencyMs > this.#quickest * 4 + maxQueueingMs) {
      // Halve the window at most once per round trip: the requests now being answered were sent before the last
      // halving.
      if (now - this.#halvedAt < latencyMs) return
      this.#halvedAt = now
      this.size = Math.max(minSize, this.size >> 1)
    } else if (this.size < maxSize) this.size++
  }
}

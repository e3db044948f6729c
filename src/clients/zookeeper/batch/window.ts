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
  requestLimit = maxSize / 2
  #minLatencyMs = Number.POSITIVE_INFINITY
  #lastHalvedMs = Number.NEGATIVE_INFINITY

  /** Adjusts the window after a response. Both arguments are in milliseconds. */
  answered(latencyMs: number, nowMs: number): void {
    if (latencyMs < this.#minLatencyMs) this.#minLatencyMs = latencyMs
    if (latencyMs > this.#minLatencyMs * 4 + maxQueueingMs) {
      // Halve the window at most once per round trip: the requests now being answered were sent before the last
      // halving.
      if (nowMs - this.#lastHalvedMs < latencyMs) return
      this.#lastHalvedMs = nowMs
      this.requestLimit = Math.max(minSize, this.requestLimit >> 1)
    } else if (this.requestLimit < maxSize) this.requestLimit++
  }
}

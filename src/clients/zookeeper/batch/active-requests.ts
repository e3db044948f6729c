// Limits how many requests are active, by number and by size.

export class InFlightRequestLimiter {
  readonly #limits: { readonly maxRequests: number; readonly maxBytes: number }
  readonly #all: { readonly byteCount: number; readonly completion: Promise<void> }[] = []
  #bytes = 0
  #firstFailure: { readonly error: unknown } | undefined

  constructor(limits: { readonly maxRequests: number; readonly maxBytes: number }) {
    this.#limits = limits
  }

  add(requestByteCount: number, requestPromise: Promise<void>): void {
    const neverRejectingPromise = requestPromise.catch((error: unknown) => {
      this.#firstFailure ??= { error }
    })
    this.#all.push({ byteCount: requestByteCount, completion: neverRejectingPromise })
    this.#bytes += requestByteCount
  }

  /** Waits until another request of this size fits. @throws the first error, after all requests have ended */
  async waitForCapacity(bytes: number): Promise<void> {
    const { maxRequests, maxBytes: most } = this.#limits
    while (this.#all.length > 0 && (this.#all.length >= maxRequests || this.#bytes + bytes > most)) await this.#oldest()
    if (this.#firstFailure) await this.drain()
  }

  /** Waits until all requests have ended. @throws the first error among them */
  async drain(): Promise<void> {
    while (this.#all.length > 0) await this.#oldest()
    if (this.#firstFailure) throw this.#firstFailure.error
  }

  async #oldest(): Promise<void> {
    const oldestRequest = this.#all.shift()
    if (!oldestRequest) return
    await oldestRequest.completion
    this.#bytes -= oldestRequest.byteCount
  }
}

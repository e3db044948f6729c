// Limits how many requests are active, by number and by size.

export class InFlightRequestLimiter {
  readonly #limit: { readonly requests: number; readonly bytes: number }
  readonly #all: { readonly bytes: number; readonly end: Promise<void> }[] = []
  #bytes = 0
  #failure: { readonly error: unknown } | undefined

  constructor(limit: { readonly requests: number; readonly bytes: number }) {
    this.#limit = limit
  }

  add(bytes: number, completion: Promise<void>): void {
    const guardedCompletion = completion.catch((error: unknown) => {
      this.#failure ??= { error }
    })
    this.#all.push({ bytes, end: guardedCompletion })
    this.#bytes += bytes
  }

  /** Waits until another request of this size fits. @throws the first error, after all requests have ended */
  async waitForCapacity(bytes: number): Promise<void> {
    const { requests, bytes: most } = this.#limit
    while (this.#all.length > 0 && (this.#all.length >= requests || this.#bytes + bytes > most)) await this.#oldest()
    if (this.#failure) await this.drain()
  }

  /** Waits until all requests have ended. @throws the first error among them */
  async drain(): Promise<void> {
    while (this.#all.length > 0) await this.#oldest()
    if (this.#failure) throw this.#failure.error
  }

  async #oldest(): Promise<void> {
    const oldestRequest = this.#all.shift()
    if (!oldestRequest) return
    await oldestRequest.end
    this.#bytes -= oldestRequest.bytes
  }
}

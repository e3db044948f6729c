// Tells a silent SSH peer from a slow line. ssh2's own keepalive ignores data, so it cuts transfers that move.
import type { Duplex } from 'node:stream'
import type { Client } from 'ssh2'

export interface Keepalive {
  /** Milliseconds for TCP, handshake and login together. */
  readonly connectTimeoutMs: number
  readonly keepaliveIntervalMs: number
  /** The connection drops after (this + 1) × keepaliveIntervalMs of silence. */
  readonly keepaliveMisses: number
}

/** ssh2 has no public way to send keepalive@openssh.com; this is what its own timer does (lib/client.js). */
interface PingingClient extends Client {
  readonly _protocol?: { ping(): void }
  readonly _callbacks?: (() => void)[]
}

/** A round trip that takes this part of `keepaliveIntervalMs` shows that the line stalled, or is backed up. */
const lagShare = 0.4

/** Counts silence from the last byte received, as OpenSSH does (clientloop.c, schedule_server_alive_check). */
export class Heartbeat {
  readonly #client: PingingClient
  readonly #keepalive: Keepalive
  readonly #carrier: Heartbeat | undefined
  readonly #unanswered = new Set<() => void>()
  #timer: NodeJS.Timeout | undefined
  #isStopped = false
  #heardAt = performance.now()
  #laggedAt = Number.NEGATIVE_INFINITY

  /** @param carrier of the jump host, if `socket` is a tunnel */
  constructor(client: Client, socket: Duplex, keepalive: Keepalive, carrier: Heartbeat | undefined) {
    this.#client = client
    this.#keepalive = keepalive
    this.#carrier = carrier
    socket.on('data', () => {
      this.#heardAt = performance.now()
    })
  }

  start(onSilence: (why: string) => void): void {
    const { keepaliveIntervalMs, keepaliveMisses } = this.#keepalive
    const look = async () => {
      if (performance.now() - this.#heardAt >= keepaliveIntervalMs && (await this.#staysSilent()))
        onSilence(`Keepalive timeout: nothing received for ${(keepaliveIntervalMs * (keepaliveMisses + 1)) / 1000} s`)
      else if (!this.#isStopped)
        this.#timer = setTimeout(look, Math.max(1, this.#heardAt + keepaliveIntervalMs - performance.now())).unref()
    }
    void look()
  }

  stop(): void {
    this.#isStopped = true
    clearTimeout(this.#timer)
    for (const answer of this.#unanswered) answer()
  }

  /** Resolves when the peer has received all that was sent before, or the connection is lost. */
  roundTrip(): Promise<void> {
    if (this.#isStopped) return Promise.resolve()
    const { promise, resolve } = Promise.withResolvers<void>()
    const sentAt = performance.now()
    const answer = () => {
      this.#unanswered.delete(answer)
      if (performance.now() - sentAt > this.#keepalive.keepaliveIntervalMs * lagShare)
        this.#laggedAt = performance.now()
      resolve()
    }
    this.#unanswered.add(answer)
    try {
      this.#client._callbacks?.push(answer)
      this.#client._protocol?.ping()
    } catch {
      // The socket has ended; its `close` follows.
    }
    return promise
  }

  /** @param time of `performance.now()` */
  hasLaggedSince(time: number): boolean {
    return this.#laggedAt >= time
  }

  /**
   * The tunnels of a jump host share one line, where a ping and its answer wait behind the data of other nodes. A round trip to
   * the jump host lets them through first.
   */
  async #staysSilent(): Promise<boolean> {
    const heardAt = this.#heardAt
    const isSilent = () => this.#heardAt === heardAt && !this.#isStopped
    const answered = this.roundTrip()
    await this.#carrier?.roundTrip()
    // One wait for each miss, so that a pause of this process counts only once.
    for (let miss = 0; miss < this.#keepalive.keepaliveMisses && isSilent(); miss++)
      await Promise.race([answered, new Promise(done => setTimeout(done, this.#keepalive.keepaliveIntervalMs).unref())])
    if (isSilent()) await this.#carrier?.roundTrip()
    // Timers run before the socket is read.
    await new Promise(done => setImmediate(done))
    return isSilent()
  }
}

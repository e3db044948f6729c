// Keeps a ZooKeeper session connected, and reports its state.

import { logOperation } from '../../../base/debug-log.ts'
import { errorMessage, OperationError } from '../../../base/errors.ts'
import type { Secret } from '../../../base/secret.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'
import type { SessionClock } from './clock.ts'
import {
  digestRefusedError,
  NoZookeeperServerError,
  SessionExpiredError,
  toZookeeperError,
  type ZooKeeperError,
  ZookeeperConnectionLostError,
  ZookeeperRefusedError,
  zookeeperErrorCodes,
} from './errors.ts'
import { getLeaseExpiry, renewLeaseOnHandshake, renewLeaseOnResponse, type SessionLease } from './lease.ts'
import { pingRequest, type SessionRequest } from './request-type.ts'
import {
  dialServer,
  formatConnectionLoss,
  logFailedConnectionAttempt,
  ServerRotation,
  type ZookeeperEndpoint,
} from './server-selection.ts'
import { type SocketClientOptions, ZookeeperSocketClient } from './socket-client.ts'

export type SessionState =
  | { readonly kind: 'connected'; readonly to: string }
  /** No server can be reached; the session may still exist. We keep trying. */
  | { readonly kind: 'suspended' }
  /** A server reported that the session has expired. This state is final. */
  | { readonly kind: 'expired' }
  | { readonly kind: 'closed' }

export interface SessionOptions extends SocketClientOptions {
  /** The servers to try, in order. */
  readonly dial: readonly ZookeeperEndpoint[]
  /** The credentials for the digest scheme, as `user:password`. */
  readonly auth?: Secret
  readonly clock: SessionClock
  /** Set to give up at once if no server opens the session, instead of waiting out an election. */
  readonly triesEachServerOnce?: true
}

/** A request without an answer yet, even if nobody waits for it any more. */
interface PendingRequest {
  readonly sentAt: number
  /** The library forgets a request whose response it could not read, so we keep this callback to fail it. */
  fail(failure: { readonly code: number }): void
}

/**
 * Fractions of the session timeout: ping after a third without requests, and drop the connection after another third
 * without a response.
 */
const pingAfterFraction = 1 / 3
const silenceFraction = 1 / 3
/** The fraction of the session timeout that each server gets, so that a frozen one leaves time for the others. */
const handshakeFraction = 1 / 6
/** The pause between two rounds through all servers. */
const reconnectDelayMs = 100

export class SessionConnection {
  readonly lines: ZookeeperSocketClient
  readonly clock: SessionClock
  readonly #candidates: ServerRotation
  readonly #listeners = new Set<(state: SessionState) => void>()
  readonly #pendingRequests = new Set<PendingRequest>()
  readonly #ticker: NodeJS.Timeout
  readonly #triesEachServerOnce: boolean
  #state: SessionState = { kind: 'suspended' }
  #proof: SessionLease
  #timeoutMs: number
  #heardAt: number
  #chunksHeard = 0
  #sentAt: number
  #isSearching = false
  #isClosing = false
  #connectedAt = 0
  #requests = 0
  /** The handshake in progress, with a callback that ends it. */
  #handshake:
    | {
        readonly server: ZookeeperEndpoint
        readonly sentAt: number
        readonly finish: (handshakeError: Error | undefined) => void
      }
    | undefined
  #to: ZookeeperEndpoint | undefined
  #end: ZooKeeperError | undefined
  readonly #changeListeners = new Set<() => void>()

  constructor(options: SessionOptions) {
    const now = options.clock.monotonic()
    this.clock = options.clock
    this.#timeoutMs = options.timeoutMs
    this.#triesEachServerOnce = options.triesEachServerOnce === true
    this.#candidates = new ServerRotation(options.dial)
    this.#proof = renewLeaseOnHandshake(undefined, now)
    this.#heardAt = now
    this.#sentAt = now
    this.lines = new ZookeeperSocketClient(options, {
      granted: grantedTimeoutMs => this.#granted(grantedTimeoutMs),
      expired: () => this.end({ kind: 'expired' }, new SessionExpiredError('The ZooKeeper session has expired')),
      authFailed: () => this.end({ kind: 'closed' }, digestRefusedError()),
      heard: () => {
        this.#heardAt = this.clock.monotonic()
        this.#chunksHeard += 1
        this.#wake()
      },
      gone: (lossReason, refusal) => this.#gone(lossReason, refusal),
    })
    if (options.auth) this.lines.client.addAuthInfo('digest', Buffer.from(options.auth.reveal()))
    this.#ticker = setInterval(() => this.#look(), Math.min(1000, Math.max(20, options.timeoutMs / 30)))
    this.#ticker.unref()
    void this.#search()
  }

  get state(): SessionState {
    return this.#state
  }

  get timeoutMs(): number {
    return this.#timeoutMs
  }

  /** The time after which the servers may have expired the session. Only committed changes extend it. */
  get aliveUntil(): number {
    return getLeaseExpiry(this.#proof, this.#timeoutMs)
  }

  /** Subscribes to state changes, and returns a function that unsubscribes. */
  listen(stateListener: (state: SessionState) => void): () => void {
    this.#listeners.add(stateListener)
    return () => void this.#listeners.delete(stateListener)
  }

  /**
   * Resolves once the session is open. @throws the reason why it ended, or NoZookeeperServerError after the time
   * limit
   */
  async connected(timeLimitMs: number): Promise<void> {
    await this.#until(() => this.#state.kind === 'connected', timeLimitMs)
    if (this.#end) throw this.#end
    if (this.#state.kind !== 'connected') throw this.#noServerError()
  }

  #noServerError(): NoZookeeperServerError {
    return new NoZookeeperServerError(
      `No ZooKeeper server answered (${this.#candidates.failureSummary || 'none tried'})`,
    )
  }

  /** Waits for a connection and sends the request. @throws ZookeeperConnectionLostError, which says whether the request was sent */
  async ask<T>(request: SessionRequest<T>, timeLimitMs: number): Promise<T> {
    const { label, commits } = request
    const deadlineMs = this.clock.monotonic() + timeLimitMs
    try {
      await this.connected(timeLimitMs)
    } catch (error) {
      if (!(error instanceof NoZookeeperServerError)) throw error
      throw new ZookeeperConnectionLostError(`${label}: not connected, nothing was sent`, false, error)
    }
    const sentAt = this.clock.monotonic()
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const onSettled = () => {
      this.#pendingRequests.delete(pendingRequest)
      this.#wake()
    }
    const pendingRequest: PendingRequest = {
      sentAt,
      fail: failure => {
        onSettled()
        const error = this.#end ?? toZookeeperError(failure.code, label, this.lines.why)
        reject(error)
        // The server closes the session after this answer.
        if (error instanceof ZookeeperRefusedError) this.end({ kind: 'closed' }, error)
      },
    }
    this.#pendingRequests.add(pendingRequest)
    this.#requests += 1
    this.#sentAt = sentAt
    try {
      request.send(this.lines.client, {
        done: responseValue => {
          onSettled()
          const answeredAt = this.clock.monotonic()
          this.#proof = renewLeaseOnResponse(this.#proof, { sentAt, answeredAt, isCommitted: commits }, this.#timeoutMs)
          resolve(responseValue)
        },
        failed: pendingRequest.fail,
      })
    } catch (error) {
      onSettled()
      throw error
    }
    return withTimeLimit(
      deadlineMs - sentAt,
      promise,
      () => new ZookeeperConnectionLostError(`${label}: no answer within ${timeLimitMs} ms`, true),
    )
  }

  /** Closes the session and waits for the server to confirm. No requests are possible afterwards. */
  async closeSession(timeLimitMs: number): Promise<void> {
    const deadlineMs = this.clock.monotonic() + timeLimitMs
    await this.#until(() => this.#pendingRequests.size === 0 || this.#state.kind !== 'connected', timeLimitMs)
    if (this.#state.kind !== 'connected' || this.#pendingRequests.size > 0) return
    const chunkCountBefore = this.#chunksHeard
    this.#isClosing = true
    this.lines.client.close()
    const isCloseFinished = () => this.#chunksHeard > chunkCountBefore || this.#state.kind !== 'connected'
    await this.#until(isCloseFinished, deadlineMs - this.clock.monotonic())
  }

  /** Ends the connection for good. Later calls do nothing. */
  end(finalState: SessionState & { kind: 'expired' | 'closed' }, endError: ZooKeeperError): void {
    if (this.#end) return
    this.#end = endError
    this.#logDisconnect(finalState.kind)
    clearInterval(this.#ticker)
    this.lines.drop(endError.message)
    this.#handshake?.finish(endError)
    this.#setState(finalState)
  }

  #setState(newState: SessionState): void {
    this.#state = newState
    this.#wake()
    for (const stateListener of this.#listeners) stateListener(newState)
  }

  #wake(): void {
    for (const changeListener of this.#changeListeners) changeListener()
  }

  async #until(isConditionMet: () => boolean, timeLimitMs: number): Promise<void> {
    if (isConditionMet() || this.#end) return
    const { promise, resolve } = Promise.withResolvers<void>()
    const resolveIfMet = () => (isConditionMet() || this.#end) && resolve()
    this.#changeListeners.add(resolveIfMet)
    const waitTimer = setTimeout(resolve, Math.max(0, timeLimitMs))
    await promise
    clearTimeout(waitTimer)
    this.#changeListeners.delete(resolveIfMet)
  }

  async #search(): Promise<void> {
    if (this.#isSearching) return
    this.#isSearching = true
    let refusal: ZookeeperRefusedError | undefined
    while (!this.#end && this.#state.kind !== 'connected') {
      const server = this.#candidates.first
      const attemptStartMs = performance.now()
      const connectError = await this.#try(server).catch((error: unknown) => error)
      if (connectError === undefined) {
        logOperation({ kind: 'zk', node: server.name, purpose: 'opening a session' }, attemptStartMs, 'ok')
        continue
      }
      // Log only new reasons, because servers that are down are retried ten times a second.
      const isNews = this.#candidates.putLast(server, errorMessage(connectError))
      if (isNews && !this.#end) logFailedConnectionAttempt(server, 'opening a session', attemptStartMs, connectError)
      if (connectError instanceof ZookeeperRefusedError) refusal ??= connectError
      if (!this.#candidates.exhausted) continue
      // An open session goes on trying: the servers that let it in may come back.
      if (!this.#to && (refusal || this.#triesEachServerOnce))
        this.end({ kind: 'closed' }, refusal ?? this.#noServerError())
      await this.#until(() => false, reconnectDelayMs)
    }
    this.#isSearching = false
  }

  /** Tries one server. Returns undefined once the session is open, otherwise the reason for the failure. */
  async #try(server: ZookeeperEndpoint): Promise<Error | undefined> {
    const timeLimitMs = this.#timeoutMs * handshakeFraction
    const deadlineMs = this.clock.monotonic() + timeLimitMs
    const socket = await dialServer(server, timeLimitMs)
    if (this.#end) {
      socket.destroy()
      return new OperationError('closed here')
    }
    const { promise, resolve } = Promise.withResolvers<Error | undefined>()
    const sentAt = this.clock.monotonic()
    this.#handshake = { server, sentAt, finish: resolve }
    this.lines.attach(socket)
    const timeoutError = () => new OperationError(`no answer to the handshake within ${Math.round(timeLimitMs)} ms`)
    try {
      return await withTimeLimit(deadlineMs - sentAt, promise, timeoutError)
    } catch (error) {
      this.lines.drop(errorMessage(error))
      throw error
    } finally {
      this.#handshake = undefined
    }
  }

  #granted(grantedTimeoutMs: number): void {
    const handshake = this.#handshake
    if (!handshake) return
    this.#timeoutMs = grantedTimeoutMs
    this.#proof = renewLeaseOnHandshake(this.#proof, handshake.sentAt)
    this.#sentAt = this.clock.monotonic()
    this.#to = handshake.server
    this.#connectedAt = performance.now()
    this.#requests = 0
    this.#candidates.granted()
    this.#setState({ kind: 'connected', to: handshake.server.name })
    handshake.finish(undefined)
  }

  #gone(lossReason: string, refusal: ZookeeperRefusedError | undefined): void {
    for (const request of [...this.#pendingRequests]) request.fail({ code: zookeeperErrorCodes.connectionLoss })
    this.#handshake?.finish(refusal ?? new OperationError(lossReason))
    if (this.#end || this.#state.kind !== 'connected') return
    this.#logDisconnect(this.#isClosing ? 'closed' : formatConnectionLoss(lossReason))
    if (this.#to) this.#candidates.putLast(this.#to, lossReason)
    this.#setState({ kind: 'suspended' })
    void this.#search()
  }

  #logDisconnect(outcomeText: string): void {
    if (this.#state.kind !== 'connected') return
    const purpose = `session with ${this.#requests} requests`
    logOperation({ kind: 'zk', node: this.#state.to, purpose }, this.#connectedAt, outcomeText)
  }

  /** Pings a quiet connection, and drops a dead one. */
  #look(): void {
    if (this.#state.kind !== 'connected') return
    const now = this.clock.monotonic()
    const [oldestRequest] = this.#pendingRequests
    const silenceMs = now - Math.max(this.#heardAt, oldestRequest?.sentAt ?? now)
    if (oldestRequest && silenceMs > this.#timeoutMs * silenceFraction) {
      this.lines.drop(`silent for ${Math.round(now - this.#heardAt)} ms`)
    } else if (!oldestRequest && now - this.#sentAt > this.#timeoutMs * pingAfterFraction) {
      // Ignore the result: `gone` reports a lost connection, and nobody waits for the ping itself.
      this.ask(pingRequest, this.#timeoutMs).catch(() => {})
    }
  }
}

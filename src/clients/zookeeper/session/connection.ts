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
  | { readonly kind: 'connected'; readonly serverName: string }
  /** No server can be reached; the session may still exist. We keep trying. */
  | { readonly kind: 'suspended' }
  /** A server reported that the session has expired. This state is final. */
  | { readonly kind: 'expired' }
  | { readonly kind: 'closed' }

export interface SessionOptions extends SocketClientOptions {
  /** The servers to try, in order. */
  readonly endpoints: readonly ZookeeperEndpoint[]
  /** The credentials for the digest scheme, as `user:password`. */
  readonly auth?: Secret
  readonly clock: SessionClock
  /** Set to give up at once if no server opens the session, instead of waiting out an election. A promise must not reject. */
  readonly triesEachServerOnce?: true | Promise<boolean>
}

/** A request without an answer yet, even if nobody waits for it any more. */
interface PendingRequest {
  readonly sentAt: number
  /** The library forgets a request whose response it could not read, so we keep this callback to fail it. */
  fail(zookeeperFailure: { readonly code: number }): void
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
  readonly socketClient: ZookeeperSocketClient
  readonly clock: SessionClock
  readonly #serverRotation: ServerRotation
  readonly #stateListeners = new Set<(state: SessionState) => void>()
  readonly #pendingRequests = new Set<PendingRequest>()
  readonly #ticker: NodeJS.Timeout
  readonly #triesEachServerOnce: SessionOptions['triesEachServerOnce']
  #state: SessionState = { kind: 'suspended' }
  #lease: SessionLease
  #timeoutMs: number
  #lastReceivedMs: number
  #receivedChunkCount = 0
  #sentAt: number
  #isSeekingServer = false
  #isClosing = false
  #connectedAtMs = 0
  #requestCount = 0
  /** The handshake in progress, with a callback that ends it. */
  #pendingHandshake:
    | {
        readonly server: ZookeeperEndpoint
        readonly sentAt: number
        readonly endHandshake: (handshakeError: Error | undefined) => void
      }
    | undefined
  #lastServer: ZookeeperEndpoint | undefined
  #end: ZooKeeperError | undefined
  readonly #changeListeners = new Set<() => void>()

  constructor(options: SessionOptions) {
    const nowMs = options.clock.monotonic()
    this.clock = options.clock
    this.#timeoutMs = options.timeoutMs
    this.#triesEachServerOnce = options.triesEachServerOnce
    this.#serverRotation = new ServerRotation(options.endpoints)
    this.#lease = renewLeaseOnHandshake(undefined, nowMs)
    this.#lastReceivedMs = nowMs
    this.#sentAt = nowMs
    this.socketClient = new ZookeeperSocketClient(options, {
      onGranted: grantedTimeoutMs => this.#granted(grantedTimeoutMs),
      onExpired: () => this.end({ kind: 'expired' }, new SessionExpiredError('The ZooKeeper session has expired')),
      onAuthFailed: () => this.end({ kind: 'closed' }, digestRefusedError()),
      onDataReceived: () => {
        this.#lastReceivedMs = this.clock.monotonic()
        this.#receivedChunkCount += 1
        this.#wake()
      },
      onDisconnected: (lossReason, refusedError) => this.#gone(lossReason, refusedError),
    })
    if (options.auth) this.socketClient.client.addAuthInfo('digest', Buffer.from(options.auth.reveal()))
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
  get leaseExpiryMs(): number {
    return getLeaseExpiry(this.#lease, this.#timeoutMs)
  }

  /** Subscribes to state changes, and returns a function that unsubscribes. */
  listen(stateListener: (state: SessionState) => void): () => void {
    this.#stateListeners.add(stateListener)
    return () => void this.#stateListeners.delete(stateListener)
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
      `No ZooKeeper server answered (${this.#serverRotation.failureSummary || 'none tried'})`,
    )
  }

  /** Waits for a connection and sends the request. @throws ZookeeperConnectionLostError, which says whether the request was sent */
  async ask<T>(sessionRequest: SessionRequest<T>, timeLimitMs: number): Promise<T> {
    const { label, isWrite } = sessionRequest
    const deadlineMs = this.clock.monotonic() + timeLimitMs
    try {
      await this.connected(timeLimitMs)
    } catch (error) {
      if (!(error instanceof NoZookeeperServerError)) throw error
      throw new ZookeeperConnectionLostError(`${label}: not connected, nothing was sent`, false, error)
    }
    const sentAt = this.clock.monotonic()
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const removePendingRequest = () => {
      this.#pendingRequests.delete(pendingRequest)
      this.#wake()
    }
    const pendingRequest: PendingRequest = {
      sentAt,
      fail: zookeeperFailure => {
        // A slow server has answered a handshake that we had given up. Only a new one moves the session back, and old
        // servers don't hang up after a multi (ZOOKEEPER-2886). Dropping fails this request, too.
        if (zookeeperFailure.code === zookeeperErrorCodes.sessionMoved) return this.socketClient.drop('session moved')
        removePendingRequest()
        const error = this.#end ?? toZookeeperError(zookeeperFailure.code, label, this.socketClient.closeReason)
        reject(error)
        // The server closes the session after this answer.
        if (error instanceof ZookeeperRefusedError) this.end({ kind: 'closed' }, error)
      },
    }
    this.#pendingRequests.add(pendingRequest)
    this.#requestCount += 1
    this.#sentAt = sentAt
    try {
      sessionRequest.send(this.socketClient.client, {
        done: responseValue => {
          removePendingRequest()
          const answeredAt = this.clock.monotonic()
          this.#lease = renewLeaseOnResponse(this.#lease, { sentAt, answeredAt, isCommitted: isWrite }, this.#timeoutMs)
          resolve(responseValue)
        },
        failed: pendingRequest.fail,
      })
    } catch (error) {
      removePendingRequest()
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
    const chunkCountBeforeClose = this.#receivedChunkCount
    this.#isClosing = true
    this.socketClient.client.close()
    const checkClosed = () => this.#receivedChunkCount > chunkCountBeforeClose || this.#state.kind !== 'connected'
    await this.#until(checkClosed, deadlineMs - this.clock.monotonic())
  }

  /** Ends the connection for good. Later calls do nothing. */
  end(finalState: SessionState & { kind: 'expired' | 'closed' }, endError: ZooKeeperError): void {
    if (this.#end) return
    this.#end = endError
    this.#logDisconnect(finalState.kind)
    clearInterval(this.#ticker)
    this.socketClient.drop(endError.message)
    this.#pendingHandshake?.endHandshake(endError)
    this.#setState(finalState)
  }

  #setState(newState: SessionState): void {
    this.#state = newState
    this.#wake()
    for (const stateListener of this.#stateListeners) stateListener(newState)
  }

  #wake(): void {
    for (const changeListener of this.#changeListeners) changeListener()
  }

  async #until(isConditionMet: () => boolean, timeLimitMs: number): Promise<void> {
    if (isConditionMet() || this.#end) return
    const { promise: metOrTimedOut, resolve } = Promise.withResolvers<void>()
    const resolveIfMet = () => (isConditionMet() || this.#end) && resolve()
    this.#changeListeners.add(resolveIfMet)
    const waitTimer = setTimeout(resolve, Math.max(0, timeLimitMs))
    await metOrTimedOut
    clearTimeout(waitTimer)
    this.#changeListeners.delete(resolveIfMet)
  }

  async #search(): Promise<void> {
    if (this.#isSeekingServer) return
    this.#isSeekingServer = true
    let firstRefusalError: ZookeeperRefusedError | undefined
    while (!this.#end && this.#state.kind !== 'connected') {
      const server = this.#serverRotation.first
      const attemptStartMs = performance.now()
      const connectError = await this.#try(server).catch((error: unknown) => error)
      if (connectError === undefined) {
        logOperation({ kind: 'zk', node: server.name, purpose: 'opening a session' }, attemptStartMs, 'ok')
        continue
      }
      // Log only new reasons, because servers that are down are retried ten times a second.
      const isNewFail = this.#serverRotation.putLast(server, errorMessage(connectError))
      if (isNewFail && !this.#end) logFailedConnectionAttempt(server, 'opening a session', attemptStartMs, connectError)
      if (connectError instanceof ZookeeperRefusedError) firstRefusalError ??= connectError
      if (!this.#serverRotation.haveAllFailed) continue
      // An open session goes on trying: the servers that let it in may come back.
      if (!this.#lastServer && (firstRefusalError || (await this.#triesEachServerOnce)))
        this.end({ kind: 'closed' }, firstRefusalError ?? this.#noServerError())
      await this.#until(() => false, reconnectDelayMs)
    }
    this.#isSeekingServer = false
  }

  /** Tries one server. Returns undefined once the session is open, otherwise the reason for the failure. */
  async #try(server: ZookeeperEndpoint): Promise<Error | undefined> {
    const attemptLimitMs = this.#timeoutMs * handshakeFraction
    const deadlineMs = this.clock.monotonic() + attemptLimitMs
    const socket = await dialServer(server, attemptLimitMs)
    if (this.#end) {
      socket.destroy()
      return new OperationError('closed here')
    }
    const { promise: handshakeOutcome, resolve } = Promise.withResolvers<Error | undefined>()
    const handshakeSentAtMs = this.clock.monotonic()
    this.#pendingHandshake = { server, sentAt: handshakeSentAtMs, endHandshake: resolve }
    this.socketClient.attach(socket)
    const makeTimeout = () => new OperationError(`no answer to the handshake within ${Math.round(attemptLimitMs)} ms`)
    try {
      return await withTimeLimit(deadlineMs - handshakeSentAtMs, handshakeOutcome, makeTimeout)
    } catch (error) {
      this.socketClient.drop(errorMessage(error))
      throw error
    } finally {
      this.#pendingHandshake = undefined
    }
  }

  #granted(grantedTimeoutMs: number): void {
    const pendingHandshake = this.#pendingHandshake
    if (!pendingHandshake) return
    this.#timeoutMs = grantedTimeoutMs
    this.#lease = renewLeaseOnHandshake(this.#lease, pendingHandshake.sentAt)
    this.#sentAt = this.clock.monotonic()
    this.#lastServer = pendingHandshake.server
    this.#connectedAtMs = performance.now()
    this.#requestCount = 0
    this.#serverRotation.granted()
    this.#setState({ kind: 'connected', serverName: pendingHandshake.server.name })
    pendingHandshake.endHandshake(undefined)
  }

  #gone(lossReason: string, refusedError: ZookeeperRefusedError | undefined): void {
    for (const lostRequest of [...this.#pendingRequests]) lostRequest.fail({ code: zookeeperErrorCodes.connectionLoss })
    this.#pendingHandshake?.endHandshake(refusedError ?? new OperationError(lossReason))
    if (this.#end || this.#state.kind !== 'connected') return
    this.#logDisconnect(this.#isClosing ? 'closed' : formatConnectionLoss(lossReason))
    if (this.#lastServer) this.#serverRotation.putLast(this.#lastServer, lossReason)
    this.#setState({ kind: 'suspended' })
    void this.#search()
  }

  #logDisconnect(endReason: string): void {
    if (this.#state.kind !== 'connected') return
    const sessionLabel = `session with ${this.#requestCount} requests`
    logOperation({ kind: 'zk', node: this.#state.serverName, purpose: sessionLabel }, this.#connectedAtMs, endReason)
  }

  /** Pings a quiet connection, and drops a dead one. */
  #look(): void {
    if (this.#state.kind !== 'connected') return
    const nowMs = this.clock.monotonic()
    const [oldestPendingRequest] = this.#pendingRequests
    const silenceMs = nowMs - Math.max(this.#lastReceivedMs, oldestPendingRequest?.sentAt ?? nowMs)
    if (oldestPendingRequest && silenceMs > this.#timeoutMs * silenceFraction) {
      this.socketClient.drop(`silent for ${Math.round(nowMs - this.#lastReceivedMs)} ms`)
    } else if (!oldestPendingRequest && nowMs - this.#sentAt > this.#timeoutMs * pingAfterFraction) {
      // Ignore the result: `#gone` reports a lost connection, and nobody waits for the ping itself.
      this.ask(pingRequest, this.#timeoutMs).catch(() => {})
    }
  }
}

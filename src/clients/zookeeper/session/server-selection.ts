// Chooses the server to try next: those that failed come last.

import type { Duplex } from 'node:stream'
import { formatErrorForLog, logOperation } from '../../../base/debug-log.ts'
import { OperationError } from '../../../base/errors.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'

export interface ZookeeperEndpoint {
  readonly name: string
  /** Opens a new connection to the server's client port. */
  connect(timeoutMs: number): Promise<Duplex>
}

/** The servers in the order to try, and why each failed last. */
export class ServerRotation {
  #servers: readonly ZookeeperEndpoint[]
  readonly #failures = new Map<string, string>()
  #failureCount = 0

  constructor(servers: readonly ZookeeperEndpoint[]) {
    if (servers.length === 0) throw new RangeError('A ZooKeeper session needs at least one server to dial.')
    this.#servers = servers
  }

  get first(): ZookeeperEndpoint {
    const [firstServer] = this.#servers
    if (!firstServer) throw new RangeError('no servers')
    return firstServer
  }

  /** Moves a server that failed or fell silent to the end. Returns true if the reason is new. */
  putLast(failedServer: ZookeeperEndpoint, failureReason: string): boolean {
    const isNews = this.#failureCount < this.#servers.length || this.#failures.get(failedServer.name) !== failureReason
    this.#servers = [...this.#servers.filter(listedServer => listedServer !== failedServer), failedServer]
    this.#failures.set(failedServer.name, failureReason)
    this.#failureCount += 1
    return isNews
  }

  granted(): void {
    this.#failureCount = 0
  }

  /** True if all servers have just failed, so the caller should pause. */
  get haveAllFailed(): boolean {
    return this.#failureCount > 0 && this.#failureCount % this.#servers.length === 0
  }

  /** Each server's last failure, for error messages. */
  get failureSummary(): string {
    return [...this.#failures].map(([serverName, failureReason]) => `${serverName}: ${failureReason}`).join('; ')
  }
}

/** Connects to a server within the time limit. A connection that arrives too late is destroyed. */
export async function dialServer(server: ZookeeperEndpoint, timeoutMs: number): Promise<Duplex> {
  const buildTimeoutError = () => new OperationError(`no connection within ${Math.round(timeoutMs)} ms`)
  return withTimeLimit(timeoutMs, server.connect(timeoutMs), buildTimeoutError, socketAfterTimeout => {
    socketAfterTimeout.on('error', () => {})
    socketAfterTimeout.destroy()
  })
}

/**
 * Logs a failed attempt. The message of a `OperationError` is the client's own text about a connection or handshake, so it can
 * be logged.
 */
export const logFailedConnectionAttempt = (
  { name }: ZookeeperEndpoint,
  attemptPurpose: string,
  attemptStartMs: number,
  error: unknown,
): void =>
  logOperation(
    { kind: 'zk', node: name, purpose: attemptPurpose },
    attemptStartMs,
    error instanceof OperationError ? `failed: ${error.message.split(':')[0]}` : formatErrorForLog(error),
  )

/** Formats a lost connection for the debug log. Text after a colon is cut, because it may quote a response. */
export const formatConnectionLoss = (lossReason: string): string => `lost: ${lossReason.split(':')[0]}`

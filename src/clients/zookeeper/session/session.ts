// A ZooKeeper session: typed requests with time limits.
import { SessionConnection, type SessionOptions, type SessionState } from './connection.ts'
import { NoAuthError, NoNodeError, SessionExpiredError, ZookeeperConnectionLostError } from './errors.ts'
import {
  anyVersion,
  type CreateMode,
  getCreateModeFlag,
  getMultiOpPath,
  type MultiOp,
  toNodeZookeeperClientOp,
  toZnodeStat,
  worldAnyoneAcl,
  type ZnodeStat,
} from './library-conversions.ts'
import type { RequestCallback, SessionRequest } from './request-type.ts'
import type { SessionCredentials } from './socket-client.ts'

/**
 * Opens a session, or resumes one.
 * @throws SessionExpiredError if the session to resume is gone, with its ephemeral znodes
 * @throws ZookeeperRefusedError as soon as each server was tried once
 * @throws NoZookeeperServerError with each server's answer
 */
export async function openZookeeperSession(options: SessionOptions): Promise<ZookeeperSession> {
  const sessionConnection = new SessionConnection(options)
  const session = new ZookeeperSession(sessionConnection)
  try {
    await sessionConnection.connected(options.timeoutMs)
    return session
  } catch (error) {
    session.detach()
    throw error
  }
}

/**
 * Resumes the session if it still exists, otherwise opens a new one. @throws AuthFailedError, NoZookeeperServerError
 */
export async function resumeOrOpenSession(
  options: SessionOptions & { readonly resume: SessionCredentials },
): Promise<ZookeeperSession> {
  try {
    return await openZookeeperSession(options)
  } catch (error) {
    if (!(error instanceof SessionExpiredError)) throw error
    const { resume: _gone, ...freshOptions } = options
    return openZookeeperSession(freshOptions)
  }
}

const into =
  <T>(doneOrFailed: RequestCallback<T>) =>
  (error: { readonly code: number } | null | undefined, responseValue: T): void =>
    error ? doneOrFailed.failed(error) : doneOrFailed.done(responseValue)

const commit =
  (multiOps: readonly MultiOp[]): SessionRequest<void>['send'] =>
  (libraryClient, callback) => {
    const transaction = libraryClient.transaction()
    transaction.ops.push(...multiOps.map(toNodeZookeeperClientOp))
    transaction.commit(error => (error ? callback.failed(error) : callback.done()))
  }

/**
 * A ZooKeeper session. Each request may take two thirds of the session timeout, and can throw SessionExpiredError or
 * ZookeeperConnectionLostError, which says whether it was sent.
 */
export class ZookeeperSession {
  readonly #connection: SessionConnection

  /** Call `openZookeeperSession` instead of this constructor. */
  constructor(connection: SessionConnection) {
    this.#connection = connection
  }

  get state(): SessionState {
    return this.#connection.state
  }

  /** The session timeout that was negotiated with the server. */
  get timeoutMs(): number {
    return this.#connection.timeoutMs
  }

  /** The time after which the servers may have expired the session. Only committed changes extend it. */
  get aliveUntil(): number {
    return this.#connection.leaseExpiryMs
  }

  /** The session id as 16 hex digits, like `Stat.ephemeralOwner`. */
  get id(): string {
    return this.credentials.id
  }

  /**
   * The credentials with which a new process can take over this session and its ephemeral znodes. Store them with mode
   * 0600.
   */
  get credentials(): SessionCredentials {
    return this.#connection.socketClient.credentials
  }

  /** Subscribes to state changes, and returns a function that unsubscribes. */
  listen(stateListener: (newState: SessionState) => void): () => void {
    return this.#connection.listen(stateListener)
  }

  /**
   * Returns a znode's data and stat.
   * @throws NoNodeError, NoAuthError
   */
  get(znodePath: string): Promise<{ readonly data: Buffer; readonly stat: ZnodeStat }> {
    return this.#read(`get ${znodePath}`, (client, callback) =>
      client.getData(znodePath, (error, znodeData, stat) =>
        error ? callback.failed(error) : callback.done({ data: znodeData ?? Buffer.alloc(0), stat: toZnodeStat(stat) }),
      ),
    )
  }

  exists(znodePath: string): Promise<ZnodeStat | undefined> {
    return this.#read(`exists ${znodePath}`, (client, requestCallback) =>
      client.exists(znodePath, (error, rawStat) =>
        error ? requestCallback.failed(error) : requestCallback.done(rawStat ? toZnodeStat(rawStat) : undefined),
      ),
    )
  }

  /** Returns the children's names, not their paths. @throws NoNodeError, NoAuthError */
  children(path: string): Promise<readonly string[]> {
    return this.#read(`children ${path}`, (client, requestCallback) => client.getChildren(path, into(requestCallback)))
  }

  /** Creates a znode that anybody may read and change. @throws NodeExistsError, NoNodeError (for the parent), NoAuthError */
  create(znodePath: string, znodeData: Buffer, createMode: CreateMode): Promise<string> {
    return this.#change(`create ${znodePath}`, (client, requestCallback) =>
      client.create(znodePath, znodeData, worldAnyoneAcl, getCreateModeFlag(createMode), into(requestCallback)),
    )
  }

  /**
   * Deletes a znode if it has the given version.
   * @throws BadVersionError, NotEmptyError, NoNodeError, NoAuthError
   */
  delete(path: string, expectedVersion: number): Promise<void> {
    return this.#change(`delete ${path}`, (client, callback) => client.remove(path, expectedVersion, into(callback)))
  }

  /** Applies all changes atomically. @throws the error of the first change that failed */
  multi(multiOps: readonly MultiOp[], requestTimeoutMs?: number, requestLabel?: string): Promise<void> {
    const defaultRequestLabel = `multi (${multiOps.map(multiOp => `${Object.keys(multiOp)[0]} ${getMultiOpPath(multiOp)}`).join(', ')})`
    return this.#change(requestLabel ?? defaultRequestLabel, commit(multiOps), requestTimeoutMs)
  }

  /**
   * Makes later reads see everything that was committed before. node-zookeeper-client has no sync, so this commits a
   * check, which is even stronger: a quorum confirms it.
   */
  async sync(): Promise<void> {
    try {
      await this.#read('sync /', commit([{ check: '/', version: anyVersion }]))
    } catch (error) {
      // A refusal is committed too, so it also syncs. `/` is missing if the chroot is.
      if (!(error instanceof NoAuthError || error instanceof NoNodeError)) throw error
    }
  }

  /**
   * Ends the session, which removes its ephemeral znodes. If no server can be reached, they stay until the session
   * expires.
   */
  async close(): Promise<void> {
    await this.#connection.closeSession(this.timeoutMs / 3)
    this.detach()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /**
   * Disconnects without ending the session. Its ephemeral znodes stay until it expires or is
   * resumed.
   */
  detach(): void {
    this.#connection.end(
      { kind: 'closed' },
      new ZookeeperConnectionLostError('The ZooKeeper session was closed here', false),
    )
  }

  /** Sends a read, and retries it on the next connection within the same time limit. */
  async #read<T>(requestLabel: string, send: SessionRequest<T>['send']): Promise<T> {
    const { clock } = this.#connection
    const deadlineMs = clock.monotonic() + this.#requestTimeoutMs
    for (;;) {
      try {
        return await this.#connection.ask({ label: requestLabel, isWrite: false, send }, deadlineMs - clock.monotonic())
      } catch (error) {
        if (
          !(error instanceof ZookeeperConnectionLostError) ||
          clock.monotonic() >= deadlineMs ||
          this.state.kind === 'closed'
        )
          throw error
      }
    }
  }

  #change<T>(requestLabel: string, send: SessionRequest<T>['send'], timeoutMs = this.#requestTimeoutMs): Promise<T> {
    return this.#connection.ask({ label: requestLabel, isWrite: true, send }, timeoutMs)
  }

  get #requestTimeoutMs(): number {
    return (this.timeoutMs * 2) / 3
  }
}

// A ZooKeeper client that sends hundreds of requests at once.
// A lost connection is final: start again with a new client. The lock uses `session/` instead,
// where safety matters more than speed.

import type { Duplex } from 'node:stream'
import { logOperation } from '../../../base/debug-log.ts'
import { errorMessage, OperationError } from '../../../base/errors.ts'
import type { Secret } from '../../../base/secret.ts'
import { beginWait } from '../../../base/text/pending-waits.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'
import { type ByteString, JuteReader } from '../../../formats/zookeeper/jute.ts'
import {
  digestRefusedError,
  findRefusal,
  NoZookeeperServerError,
  toZookeeperError,
  ZookeeperConnectionLostError,
  type ZookeeperRefusedError,
  zookeeperErrorCodes,
} from '../session/errors.ts'
import { FrameSplitter, isHandshakeResponse, ZookeeperProtocolError } from '../session/frames.ts'
import {
  dialServer,
  formatConnectionLoss,
  logFailedConnectionAttempt,
  type ZookeeperEndpoint,
} from '../session/server-selection.ts'
import { ChrootTranslator, stripChroot, toChrootPrefix } from './chroot.ts'
import { FrameWriter } from './frame-writer.ts'
import { opCodes, reservedXids } from './protocol.ts'
import { AdaptiveRequestWindow } from './window.ts'

export interface BatchClientOptions {
  /** The servers to try, in order. */
  readonly endpoints: readonly ZookeeperEndpoint[]
  /** The session timeout, which also limits how long the server may stay silent. */
  readonly timeoutMs: number
  /** The credentials for the digest scheme, as `user:password`. */
  readonly auth?: Secret
  /** The znode that this client sees as `/`, as at the end of a connection string. */
  readonly chroot?: string
  /** Finds out whether this server is 3.6 or later. The protocol can't: an older one hangs up on a multiRead. */
  readonly hasMultiRead?: (serverName: string) => Promise<boolean>
}

/**
 * Receives a response. If `errorCode` is 0, `bodyReader` holds it, and is valid only during the call. `zxid` is the
 * state from which the server answered.
 */
export type BatchReplyHandler = (errorCode: number, bodyReader: JuteReader, zxid: bigint) => void

/** Receives a watch event, in its place among the responses. `eventType` is a Watcher.Event.EventType. */
type WatchEventHandler = (eventType: number, path: ByteString) => void

interface PendingRequest {
  readonly xid: number
  readonly type: number
  readonly sentAtMs: number
  readonly onReply: BatchReplyHandler
}

const nothing = new JuteReader(Buffer.alloc(0))
/** Buffered requests are sent as soon as they reach this size. */
const flushThresholdBytes = 64 * 1024

/**
 * Opens a session on the first server that answers, and returns a client that pipelines requests.
 * @throws NoZookeeperServerError, ZookeeperRefusedError
 */
export async function openBatchClient(options: BatchClientOptions): Promise<BatchClient> {
  const { endpoints: serverEndpoints, timeoutMs, auth } = options
  const failureMessages: string[] = []
  let firstRefusalError: ZookeeperRefusedError | undefined
  for (const server of serverEndpoints) {
    const attemptStartMs = performance.now()
    let client: BatchClient | undefined
    try {
      client = new BatchClient(await dialServer(server, timeoutMs / 3), server.name, timeoutMs, auth)
      const makeTimeout = () => new OperationError(`no answer to the handshake within ${Math.round(timeoutMs / 3)} ms`)
      await withTimeLimit(timeoutMs / 3, client.sessionOpened, makeTimeout)
      client.enterChroot(options.chroot)
      client.hasMultiRead = async () => (await options.hasMultiRead?.(server.name)) ?? false
      return client
    } catch (error) {
      client?.drop(errorMessage(error))
      logFailedConnectionAttempt(server, 'opening a batch', attemptStartMs, error)
      firstRefusalError ??= findRefusal(error)
      failureMessages.push(`${server.name}: ${errorMessage(error)}`)
    }
  }
  throw firstRefusalError ?? new NoZookeeperServerError(`No ZooKeeper server answered (${failureMessages.join('; ')})`)
}

export class BatchClient {
  readonly to: string
  readonly requestWindow = new AdaptiveRequestWindow()
  /** Resolves once the session is open and authenticated. Callers should use `openBatchClient`. */
  readonly sessionOpened: Promise<void>
  #onData: () => void = () => {}
  #onDropped: (error: Error) => void = () => {}
  readonly #socket: Duplex
  readonly #writer = new FrameWriter()
  readonly #pendingRequests: (PendingRequest | undefined)[] = []
  readonly #keepaliveTimer: NodeJS.Timeout
  readonly #openResolvers = Promise.withResolvers<void>()
  readonly #usesDigestAuth: boolean
  readonly #endWait: () => void
  #answeredCount = 0
  #xid = 0
  readonly #frameSplitter = new FrameSplitter()
  #hasSession = false
  #sessionTimeoutMs: number
  #heardAt = performance.now()
  #lastSentMs = performance.now()
  #isSendScheduled = false
  readonly #openedAtMs = performance.now()
  #isClosing = false
  /** The last transaction that the server had applied at its most recent response. */
  zxid = 0n
  /** The reason why the connection ended, or undefined while it is open. */
  why: string | undefined
  /** What the server's paths have in front of ours. Empty without a chroot. */
  chroot: ByteString = ''
  #translator: ChrootTranslator | undefined
  onWatchEvent: WatchEventHandler | undefined
  hasMultiRead = async (): Promise<boolean> => false

  constructor(socket: Duplex, serverName: string, sessionTimeoutMs: number, digestCredentials: Secret | undefined) {
    this.#socket = socket
    this.to = serverName
    this.#endWait = beginWait({ subject: 'ZooKeeper on', target: serverName })
    this.#sessionTimeoutMs = sessionTimeoutMs
    this.#usesDigestAuth = digestCredentials !== undefined
    this.sessionOpened = this.#openResolvers.promise
    this.sessionOpened.catch(() => {}) // Avoids an unhandled rejection if `openBatchClient` has stopped waiting.
    socket.on('data', (chunk: Buffer) => this.#receive(chunk))
    socket.on('error', error => {
      if (findRefusal(error)) this.#openResolvers.reject(error)
      this.drop(errorMessage(error))
    })
    socket.on('end', () => this.drop('closed by the server'))
    socket.on('close', () => this.drop('closed'))
    this.#keepaliveTimer = setInterval(() => this.#look(), Math.max(50, sessionTimeoutMs / 12))
    this.#keepaliveTimer.unref()
    this.#writer.begin().int(0).long(0n).int(sessionTimeoutMs).long(0n).buffer(Buffer.alloc(16)).boolean(false).end()
    if (digestCredentials) {
      this.#writer
        .begin()
        .int(reservedXids.auth)
        .int(opCodes.auth)
        .int(0)
        .string('digest')
        .buffer(Buffer.from(digestCredentials.reveal()))
        .end()
    }
    this.send()
  }

  /** Makes the paths of all later requests, responses and events relative to this znode. */
  enterChroot(chroot: string | undefined): void {
    this.chroot = toChrootPrefix(chroot)
    this.#translator = this.chroot === '' ? undefined : new ChrootTranslator(this.chroot)
  }

  /** How many more requests can be sent now. */
  get freeRequestSlots(): number {
    return this.requestWindow.requestLimit - this.unansweredCount
  }

  get unansweredCount(): number {
    return this.#pendingRequests.length - this.#answeredCount
  }

  /** Queues a request. `onReply` is called exactly once, with `connectionLoss` if the connection was lost. */
  ask(opCode: number, writeBody: (writer: FrameWriter) => void, onReply: BatchReplyHandler): void {
    if (this.why !== undefined) {
      onReply(zookeeperErrorCodes.connectionLoss, nothing, 0n)
      return
    }
    const chrootedRequestBody = this.#translator?.encodeRequest(opCode, writeBody)
    this.#xid = (this.#xid % 0x7fff_ffff) + 1
    this.#pendingRequests.push({ xid: this.#xid, type: opCode, sentAtMs: performance.now(), onReply })
    this.#writer.begin().int(this.#xid).int(opCode)
    if (chrootedRequestBody) this.#writer.raw(chrootedRequestBody)
    else writeBody(this.#writer)
    this.#writer.end()
    if (this.#writer.pendingByteCount >= flushThresholdBytes) this.send()
    if (this.#isSendScheduled || this.#writer.pendingByteCount === 0) return
    this.#isSendScheduled = true
    // One write costs as much as ten requests, so all requests of one event loop turn are sent together.
    setImmediate(() => {
      this.#isSendScheduled = false
      this.send()
    })
  }

  /** Like `ask`, for requests that contain only a path, and a `watch` flag if they have one. */
  askPath(opCode: number, path: ByteString, onReply: BatchReplyHandler): void {
    const hasWatchFlag = opCode === opCodes.getData || opCode === opCodes.exists || opCode === opCodes.getChildren2
    this.ask(opCode, writer => (hasWatchFlag ? writer.string(path).boolean(false) : writer.string(path)), onReply)
  }

  /** Sends a request and returns a copy of the response body. @throws ZooKeeperError */
  call(opCode: number, requestLabel: string, writeBody: (writer: FrameWriter) => void): Promise<JuteReader> {
    return new Promise((resolve, reject) => {
      this.ask(opCode, writeBody, (errorCode, reader) => {
        if (errorCode !== 0) return reject(toZookeeperError(errorCode, requestLabel, this.why ?? ''))
        resolve(new JuteReader(Buffer.from(reader.bytes.subarray(reader.pos, reader.end))))
      })
    })
  }

  /** Makes later reads see everything committed so far. It does not consume a zxid. */
  async sync(): Promise<void> {
    await this.call(opCodes.sync, 'sync', writer => writer.string('/'))
  }

  send(): void {
    if (this.#writer.pendingByteCount === 0 || this.why !== undefined) return
    this.#lastSentMs = performance.now()
    this.#socket.write(this.#writer.take())
  }

  async close(): Promise<void> {
    this.#isClosing = true
    if (this.why === undefined) {
      const buildTimeoutError = () => new OperationError('no answer to the end of the session')
      const closeSessionPromise = this.call(opCodes.closeSession, 'close', () => {})
      // If the server does not answer, the session will expire anyway.
      await withTimeLimit(this.#sessionTimeoutMs / 6, closeSessionPromise, buildTimeoutError).catch(() => {})
    }
    this.drop('closed here')
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Closes the connection. Every unanswered request ends with `connectionLoss`. */
  drop(reasonText: string): void {
    if (this.why !== undefined) return
    this.why = reasonText
    const logText = this.#isClosing ? 'closed' : formatConnectionLoss(reasonText)
    if (this.#hasSession)
      logOperation({ kind: 'zk', node: this.to, purpose: `batch of ${this.#xid} requests` }, this.#openedAtMs, logText)
    clearInterval(this.#keepaliveTimer)
    this.#endWait()
    this.#socket.destroy()
    this.#openResolvers.reject(new ZookeeperConnectionLostError(`the connection was lost (${reasonText})`, false))
    for (const pendingRequest of this.#pendingRequests.slice(this.#answeredCount))
      pendingRequest?.onReply(zookeeperErrorCodes.connectionLoss, nothing, 0n)
    this.#onDropped(new ZookeeperConnectionLostError(`the connection to ${this.to} was lost (${reasonText})`, true))
  }

  #receive(chunk: Buffer): void {
    if (this.why !== undefined) return
    const nowMs = performance.now()
    this.#heardAt = nowMs
    try {
      for (const responseFrame of this.#frameSplitter.push(chunk)) {
        if (this.#hasSession) this.#answer(responseFrame, nowMs)
        else this.#grant(responseFrame)
        if (this.why !== undefined) return
      }
    } catch (error) {
      this.drop(`an answer could not be read: ${errorMessage(error)}`)
    }
    if (this.why === undefined) this.#onData()
  }

  /** Calls `queueMoreRequests` now and after each chunk of responses, until the promise settles. @throws its error */
  async pumpRequests(queueMoreRequests: () => void, allWorkDonePromise: Promise<void>): Promise<void> {
    // If the last reply's handler throws, no other request is left to report the dropped connection.
    const dropResolvers = Promise.withResolvers<never>()
    this.#onDropped = dropResolvers.reject
    this.#onData = queueMoreRequests
    try {
      queueMoreRequests()
      await Promise.race([allWorkDonePromise, dropResolvers.promise])
    } finally {
      this.#onDropped = () => {}
      this.#onData = () => {}
    }
  }

  #grant(handshakeResponseFrame: Buffer): void {
    if (!isHandshakeResponse(handshakeResponseFrame))
      throw new ZookeeperProtocolError('it did not answer the handshake as ZooKeeper does')
    const grantedTimeoutMs = handshakeResponseFrame.readInt32BE(8)
    if (grantedTimeoutMs <= 0) throw new ZookeeperProtocolError('it granted no session')
    this.#sessionTimeoutMs = grantedTimeoutMs
    this.#hasSession = true
    if (!this.#usesDigestAuth) this.#openResolvers.resolve()
  }

  /** Handles one response. The frame starts with its length, xid, zxid and error code. */
  #answer(responseFrame: Buffer, nowMs: number): void {
    const responseXid = responseFrame.readInt32BE(4)
    const zxid = responseFrame.readBigInt64BE(8)
    const error = responseFrame.readInt32BE(16)
    if (responseXid === reservedXids.ping) return
    if (responseXid === reservedXids.watch) {
      this.#notify(new JuteReader(responseFrame, 20))
      return
    }
    if (zxid > 0n) this.zxid = zxid
    if (responseXid === reservedXids.auth) {
      if (error !== 0) {
        this.#openResolvers.reject(digestRefusedError())
        this.drop('authentication failed')
      } else this.#openResolvers.resolve()
      return
    }
    const pendingRequest = this.#pendingRequests[this.#answeredCount]
    if (pendingRequest?.xid !== responseXid)
      throw new ZookeeperProtocolError(`an answer to request ${responseXid}, wanted ${pendingRequest?.xid ?? 'none'}`)
    const reader = new JuteReader(responseFrame, 20)
    const body = error === 0 && this.#translator ? this.#translator.decodeResponse(pendingRequest.type, reader) : reader
    this.#pendingRequests[this.#answeredCount++] = undefined
    if (this.#answeredCount > 4096 && this.#answeredCount * 2 > this.#pendingRequests.length) {
      this.#pendingRequests.splice(0, this.#answeredCount)
      this.#answeredCount = 0
    }
    this.requestWindow.answered(nowMs - pendingRequest.sentAtMs, nowMs)
    pendingRequest.onReply(error, body, zxid)
  }

  /** Handles a WatcherEvent: its type, the state of the session, and the path. */
  #notify(eventReader: JuteReader): void {
    const eventType = eventReader.int()
    eventReader.int()
    const eventPath = stripChroot(this.chroot, eventReader.string())
    if (eventPath !== undefined) this.onWatchEvent?.(eventType, eventPath)
  }

  /** Keeps a quiet connection alive, and drops a silent one. */
  #look(): void {
    const nowMs = performance.now()
    const oldestRequest = this.#pendingRequests[this.#answeredCount]
    if (oldestRequest && nowMs - Math.max(this.#heardAt, oldestRequest.sentAtMs) > (this.#sessionTimeoutMs * 2) / 3) {
      this.drop(`silent for ${Math.round(nowMs - this.#heardAt)} ms`)
    } else if (nowMs - this.#lastSentMs > this.#sessionTimeoutMs / 3) {
      this.#writer.begin().int(reservedXids.ping).int(opCodes.ping).end()
      this.send()
    }
  }
}

// Runs node-zookeeper-client over our own connections.
// Its own connections have no time limit for a handshake, don't notice silence, and send requests
// late, which is not safe for a lock. A local relay would let any local user speak to ZooKeeper.
import type { Duplex } from 'node:stream'
import { type Client, createClient, Exception, State } from 'node-zookeeper-client'
import { errorMessage } from '../../../base/errors.ts'
import { findRefusal, type ZookeeperRefusedError, zookeeperErrorCodes } from './errors.ts'
import { FrameSplitter, isHandshakeResponse, ZookeeperProtocolError } from './frames.ts'

/**
 * The id and password of a ZooKeeper session. Whoever has them can resume the session and own its ephemeral znodes, so
 * keep them in a file with mode 0600.
 */
export interface SessionCredentials {
  /** The session id, as 16 hex digits. */
  readonly id: string
  /** The session password, as 32 hex digits. */
  readonly password: string
  /**
   * The last zxid seen, as 16 hex digits. Servers that are behind it refuse the session, so that no older state is
   * read.
   */
  readonly lastZxid: string
}

export interface SocketClientOptions {
  /** The silence after which the servers expire the session. They clamp it to between 2 and 20 ticks. */
  readonly timeoutMs: number
  /** Resume this session instead of opening one. */
  readonly resume?: SessionCredentials
  /** A path such as `/kafka`. All paths of requests and results are relative to it. */
  readonly chroot?: string
}

export interface SocketClientEvents {
  granted(timeoutMs: number): void
  expired(): void
  authFailed(): void
  heard(): void
  /** Called after the connection was destroyed and every request on it has failed. */
  gone(reason: string, refusal: ZookeeperRefusedError | undefined): void
}

// The library throws for the codes that ZooKeeper has added since 3.3. `toZookeeperError` has the words.
Exception.create = code => Object.assign(new Error(`error ${code}`), { code, getCode: () => code })

/** `ConnectionManager.STATES.CONNECTING`: the next frame is the answer to a handshake. */
const connecting = 1

export class ZookeeperSocketClient {
  readonly client: Client
  #connection: Duplex | undefined
  #reason = 'not connected yet'
  readonly #events: SocketClientEvents

  constructor({ timeoutMs, resume, chroot }: SocketClientOptions, events: SocketClientEvents) {
    this.#events = events
    this.client = createClient('dialled-by-us', {
      sessionTimeout: timeoutMs,
      retries: 0,
      ...(resume && {
        sessionId: Buffer.from(resume.id, 'hex'),
        sessionPassword: Buffer.from(resume.password, 'hex'),
      }),
    })
    const { connectionManager } = this.client
    connectionManager.connect = () => {}
    if (chroot) connectionManager.chrootPath = chroot
    if (resume) connectionManager.zxid = Buffer.from(resume.lastZxid, 'hex')
    this.client.on('state', state => {
      if (state.code === State.SYNC_CONNECTED.code) events.granted(this.client.getSessionTimeout())
      if (state.code === State.EXPIRED.code) events.expired()
      if (state.code === State.AUTH_FAILED.code) events.authFailed()
    })
  }

  /** Why the last connection ended. */
  get why(): string {
    return this.#reason
  }

  get credentials(): SessionCredentials {
    return {
      id: this.client.getSessionId().toString('hex'),
      password: this.client.getSessionPassword().toString('hex'),
      lastZxid: this.client.connectionManager.zxid.toString('hex'),
    }
  }

  /**
   * Sends the handshake over a new connection. `granted`, `expired` or `gone` follows; the caller
   * sets a time limit.
   */
  attach(socket: Duplex): void {
    const manager = this.client.connectionManager
    const frames = new FrameSplitter()
    let hasHandshake = false
    const isCurrent = () => this.#connection === socket

    this.#connection = socket
    manager.pendingBuffer = null
    manager.socket = {
      write: bytes => socket.write(bytes),
      destroy: () => this.drop('an answer did not match its request'),
      setTimeout: () => {},
    }
    socket.on('data', (chunk: Buffer) => {
      if (!isCurrent()) return
      this.#events.heard()
      try {
        for (const frame of frames.push(chunk)) {
          if (!hasHandshake && !isHandshakeResponse(frame))
            throw new ZookeeperProtocolError('it did not answer the handshake as ZooKeeper does')
          hasHandshake = true
          manager.onSocketData(frame)
          if (!isCurrent()) return
        }
      } catch (error) {
        if (isCurrent()) this.drop(`an answer could not be read: ${errorMessage(error)}`)
      }
    })
    socket.on('drain', () => isCurrent() && manager.onSocketDrain())
    socket.on('error', error => isCurrent() && this.drop(errorMessage(error), findRefusal(error)))
    socket.on('end', () => isCurrent() && this.drop('closed by the server'))
    socket.on('close', () => isCurrent() && this.drop('closed'))
    manager.setState(connecting)
    manager.onSocketConnected()
  }

  /** Destroys the connection and fails its requests. None of them is sent again. */
  drop(reason: string, refusal?: ZookeeperRefusedError): void {
    const socket = this.#connection
    if (!socket) return
    this.#connection = undefined
    this.#reason = reason
    socket.destroy()
    const manager = this.client.connectionManager
    const unsent = []
    for (let packet = manager.packetQueue.shift(); packet; packet = manager.packetQueue.shift()) unsent.push(packet)
    manager.onSocketClosed(false)
    for (const { callback } of unsent)
      callback(Object.assign(new Error('never sent'), { code: zookeeperErrorCodes.connectionLoss }))
    this.#events.gone(reason, refusal)
  }
}

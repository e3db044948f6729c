// Types for node-zookeeper-client 1.2.1, with internals that we replace (lib/ConnectionManager.js).
declare module 'node-zookeeper-client' {
  export interface LineLike {
    write(bytes: Buffer): boolean
    destroy(): void
    setTimeout(milliseconds: number, callback: () => void): void
  }

  export interface Packet {
    readonly callback: (error: Exception) => void
  }

  export interface ConnectionManager {
    /** The library calls this to connect. We replace it. */
    connect(): void
    socket: LineLike | undefined
    /**
     * The start of an incomplete frame. The library keeps it after a lost connection, and then fails on the next one.
     */
    pendingBuffer: Buffer | null
    zxid: Buffer
    chrootPath: string | undefined
    /** Unsent requests. The library would send them on the next connection, however late. */
    readonly packetQueue: { shift(): Packet | undefined }
    setState(state: number): void
    onSocketConnected(): void
    onSocketData(bytes: Buffer): void
    onSocketDrain(): void
    onSocketClosed(hasError: boolean): void
  }

  export interface Stat {
    readonly czxid: Buffer
    readonly mzxid: Buffer
    readonly ctime: Buffer
    readonly mtime: Buffer
    readonly version: number
    readonly cversion: number
    readonly aversion: number
    readonly ephemeralOwner: Buffer
    readonly dataLength: number
    readonly numChildren: number
    readonly pzxid: Buffer
  }

  /** The library's builder methods turn version 0 into "any version", so we fill `ops` ourselves. */
  export type Op =
    | {
        readonly type: 1
        readonly path: string
        readonly data: Buffer
        readonly acls: readonly object[]
        readonly mode: number
      }
    | { readonly type: 2 | 13; readonly path: string; readonly version: number }
    | { readonly type: 5; readonly path: string; readonly data: Buffer; readonly version: number }

  export interface Transaction {
    readonly ops: Op[]
    commit(callback: (error: Exception | undefined) => void): void
  }

  export type Answer<T> = (error: Exception | null | undefined, value: T) => void

  export interface Client {
    readonly connectionManager: ConnectionManager
    connect(): void
    close(): void
    addAuthInfo(scheme: string, auth: Buffer): void
    getSessionId(): Buffer
    getSessionPassword(): Buffer
    getSessionTimeout(): number
    create(path: string, data: Buffer, acls: readonly object[], mode: number, answer: Answer<string>): void
    remove(path: string, version: number, answer: Answer<void>): void
    setData(path: string, data: Buffer, version: number, answer: Answer<Stat>): void
    getData(
      path: string,
      answer: (error: Exception | null | undefined, data: Buffer | undefined, stat: Stat) => void,
    ): void
    exists(path: string, answer: Answer<Stat | null>): void
    getChildren(path: string, answer: Answer<readonly string[]>): void
    getACL(path: string, answer: Answer<readonly object[] | undefined>): void
    transaction(): Transaction
    on(event: 'state', listener: (state: { readonly code: number }) => void): this
  }

  export class Exception extends Error {
    /** The library calls this for each error code. We replace it. */
    static create: (code: number) => Exception
    readonly code: number
  }

  export const ACL: { readonly OPEN_ACL_UNSAFE: readonly object[] }
  export const State: {
    readonly SYNC_CONNECTED: { readonly code: number }
    readonly EXPIRED: { readonly code: number }
    readonly AUTH_FAILED: { readonly code: number }
  }

  export function createClient(
    connectionString: string,
    options: {
      readonly sessionTimeout: number
      readonly retries: number
      readonly sessionId?: Buffer
      readonly sessionPassword?: Buffer
    },
  ): Client
}

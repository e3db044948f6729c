// Reads several znodes in one request, and so at one zxid (ZooKeeper 3.6).
// Source: apache/zookeeper `FinalRequestProcessor.java`, `MultiResponse.java`.

import type { ByteString, JuteReader } from '../../../formats/zookeeper/jute.ts'
import { dcosctlZnodePath } from '../../../formats/zookeeper/znode-path.ts'
import { toZookeeperError, zookeeperErrorCodes } from '../session/errors.ts'
import { ZookeeperProtocolError } from '../session/frames.ts'
import type { BatchClient } from './client.ts'
import type { FrameWriter } from './frame-writer.ts'
import { opCodes } from './protocol.ts'
import { statBytes } from './stat.ts'

/** What a request needs for each znode, besides its path. */
export const requestBytesPerZnode = 14

/**
 * The defaults of the settings `multiRead.maxOps` and `multiRead.maxResponseBytes` (3.8.8, 3.9.7 and later). Beyond
 * either, a server answers BadArguments and keeps the connection. Its answer does not say which limit it was.
 */
export const defaultMultiReadLimits = { maxZnodes: 1000, maxDataBytes: 64 * 1024 * 1024 } as const

export interface ReadZnode {
  readonly path: ByteString
  /** 0, or the reason why there is neither data nor a stat. */
  readonly error: number
  readonly data: Buffer | null
  readonly stat: Buffer
}

export interface MultiReadResult<T> {
  readonly zxid: bigint
  readonly znodes: readonly ReadZnode[]
  readonly atAnswer: T
}

/**
 * Reads the data and stat of each path. `captureStateAtAnswer` is called before any later event or response is handled.
 * It is not called if the server finds the request too large.
 * @throws ZookeeperConnectionLostError, ZooKeeperError, ZookeeperProtocolError
 */
export function readZnodesAtOnce<T>(
  client: BatchClient,
  paths: readonly ByteString[],
  captureStateAtAnswer: () => T,
): Promise<MultiReadResult<T> | 'too-large'> {
  const { promise, resolve, reject } = Promise.withResolvers<MultiReadResult<T> | 'too-large'>()
  client.ask(opCodes.multiRead, encodeRequest(paths), (errorCode, bodyReader, zxid) => {
    if (errorCode === zookeeperErrorCodes.badArguments) return resolve('too-large')
    if (errorCode !== 0) return reject(toZookeeperError(errorCode, `read of ${paths.length} znodes`, client.why ?? ''))
    try {
      resolve({ zxid, znodes: paths.map(path => readPart(bodyReader, path)), atAnswer: captureStateAtAnswer() })
    } catch (error) {
      reject(error)
    }
  })
  return promise
}

/** Reads of a missing znode count as operations, but bring no data. */
const missingPath = `${dcosctlZnodePath}/no-such-znode`

/**
 * Returns how many znodes the server reads in one request, up to `wantedCount`. It tries, since no request tells the
 * setting.
 * @throws ZookeeperConnectionLostError, ZooKeeperError, ZookeeperProtocolError
 */
export async function findAcceptedZnodeCount(client: BatchClient, wantedCount: number): Promise<number> {
  let acceptedCount = 0
  let refusedCount = wantedCount + 1
  while (refusedCount - acceptedCount > 1) {
    const count = Math.floor((acceptedCount + refusedCount) / 2)
    const answer = await readZnodesAtOnce(client, new Array<ByteString>(count).fill(missingPath), () => {})
    if (answer === 'too-large') refusedCount = count
    else acceptedCount = count
  }
  return acceptedCount
}

export interface QueuedRead {
  readonly path: ByteString
  /** Called once, before any later event or response is handled. `zxid` is the state from which the znode was read. */
  readonly onRead: (znode: ReadZnode, zxid: bigint) => void
}

/** If the server finds the request too large, only `onTooLarge` is called. Any other error is reported to each read. */
export function sendMultiRead(client: BatchClient, reads: readonly QueuedRead[], onTooLarge: () => void): void {
  client.ask(opCodes.multiRead, encodeRequest(reads.map(({ path }) => path)), (error, body, zxid) => {
    if (error === zookeeperErrorCodes.badArguments) return onTooLarge()
    for (const { path, onRead } of reads) onRead(error === 0 ? readPart(body, path) : toFailedRead(path, error), zxid)
  })
}

/** Reads one znode, from a server of any version. */
export function sendSingleRead(client: BatchClient, path: ByteString, onRead: QueuedRead['onRead']): void {
  client.askPath(opCodes.getData, path, (error, body, zxid) => {
    if (error !== 0) return onRead(toFailedRead(path, error), zxid)
    onRead({ path, error, data: body.buffer(), stat: body.bytes.subarray(body.pos, body.pos + statBytes) }, zxid)
  })
}

const encodeRequest = (paths: readonly ByteString[]) => (writer: FrameWriter) => {
  for (const path of paths) writer.int(opCodes.getData).boolean(false).int(-1).string(path).boolean(false)
  writer.int(-1).boolean(true).int(-1)
}

const toFailedRead = (path: ByteString, error: number): ReadZnode => ({ path, error, data: null, stat: Buffer.of() })

function readPart(reader: JuteReader, path: ByteString): ReadZnode {
  const partOpCode = reader.int()
  const isEndOfMulti = reader.boolean()
  const headerErrorCode = reader.int()
  if (!isEndOfMulti && partOpCode === opCodes.error && headerErrorCode !== 0) return toFailedRead(path, reader.int())
  const znodeData = partOpCode === opCodes.getData ? reader.buffer() : undefined
  if (isEndOfMulti || znodeData === undefined || reader.left < statBytes)
    throw new ZookeeperProtocolError(`the answer to a multiRead lacks ${path}`)
  reader.pos += statBytes
  return { path, error: 0, data: znodeData, stat: reader.bytes.subarray(reader.pos - statBytes, reader.pos) }
}

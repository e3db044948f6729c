// Reads several znodes in one request, and so at one zxid (ZooKeeper 3.6).
// Source: apache/zookeeper `FinalRequestProcessor.java`, `MultiResponse.java`.

import type { ByteString, JuteReader } from '../../../formats/zookeeper/jute.ts'
import { toZookeeperError } from '../session/errors.ts'
import { ZookeeperProtocolError } from '../session/frames.ts'
import type { BatchClient } from './client.ts'
import type { FrameWriter } from './frame-writer.ts'
import { opCodes } from './protocol.ts'
import { statBytes } from './stat.ts'

/** What a request needs for each znode, besides its path. */
export const requestBytesPerZnode = 14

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
 * @throws ZookeeperConnectionLostError, ZooKeeperError, ZookeeperProtocolError
 */
export function readZnodesAtOnce<T>(
  client: BatchClient,
  paths: readonly ByteString[],
  captureStateAtAnswer: () => T,
): Promise<MultiReadResult<T>> {
  const { promise, resolve, reject } = Promise.withResolvers<MultiReadResult<T>>()
  client.ask(opCodes.multiRead, encodeRequest(paths), (errorCode, bodyReader, zxid) => {
    if (errorCode !== 0) return reject(toZookeeperError(errorCode, `read of ${paths.length} znodes`, client.why ?? ''))
    try {
      resolve({ zxid, znodes: paths.map(path => readPart(bodyReader, path)), atAnswer: captureStateAtAnswer() })
    } catch (error) {
      reject(error)
    }
  })
  return promise
}

export interface QueuedRead {
  readonly path: ByteString
  /** Called once, before any later event or response is handled. `zxid` is the state from which the znode was read. */
  readonly onRead: (znode: ReadZnode, zxid: bigint) => void
}

/** An error of the whole request is reported to each read. */
export function sendMultiRead(client: BatchClient, reads: readonly QueuedRead[]): void {
  client.ask(opCodes.multiRead, encodeRequest(reads.map(({ path }) => path)), (error, body, zxid) => {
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

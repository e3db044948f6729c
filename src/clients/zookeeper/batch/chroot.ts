// Translates paths between a chroot and the server, which knows nothing of chroots. Encoded requests are rewritten, so
// that no caller can forget it and write outside the chroot.
// Source: apache/zookeeper `zookeeper.jute`, `MultiOperationRecord.java`, `MultiResponse.java`.

import { type ByteString, JuteReader } from '../../../formats/zookeeper/jute.ts'
import { FrameWriter } from './frame-writer.ts'
import { opCodes } from './protocol.ts'
import { statBytes } from './stat.ts'

/** Returns the prefix for all paths: the chroot's bytes, which is empty if there is none. */
export const toChrootPrefix = (chroot = ''): ByteString => Buffer.from(chroot).toString('latin1')

const addChroot = (prefix: ByteString, path: ByteString): ByteString =>
  path === '/' && prefix !== '' ? prefix : `${prefix}${path}`

/** Returns the path as seen from the chroot, or undefined if it is outside. */
export function stripChroot(prefix: ByteString, path: ByteString): ByteString | undefined {
  if (path === prefix) return '/'
  return path.startsWith(prefix) && path[prefix.length] === '/' ? path.slice(prefix.length) : undefined
}

const saslOpCode = 102
const requestsWithoutPath: ReadonlySet<number> = new Set([opCodes.closeSession, saslOpCode])
const createRequests: ReadonlySet<number> = new Set([
  opCodes.create,
  opCodes.create2,
  opCodes.createContainer,
  opCodes.createTtl,
])

/** Skips the fields that follow the path in a request. @throws TypeError for an unknown kind of request */
function skipRequestFields(type: number, reader: JuteReader): void {
  if (createRequests.has(type)) {
    reader.buffer()
    reader.acls()
    reader.int()
    if (type === opCodes.createTtl) reader.long()
    return
  }
  switch (type) {
    case opCodes.setData:
      reader.buffer()
      reader.int()
      return
    case opCodes.setAcl:
      reader.acls()
      reader.int()
      return
    case opCodes.delete:
    case opCodes.check:
    case opCodes.addWatch:
    case opCodes.removeWatches:
      reader.int()
      return
    case opCodes.exists:
    case opCodes.getData:
    case opCodes.getChildren:
    case opCodes.getChildren2:
      reader.boolean()
      return
    case opCodes.getAcl:
    case opCodes.sync:
      return
    default:
      throw new TypeError(`the paths in a request of type ${type} are unknown, so it can't be sent below a chroot`)
  }
}

/** Copies the bytes that `skipFields` passes. */
function copySkipped(reader: JuteReader, writer: FrameWriter, skipFields: () => void): void {
  const start = reader.pos
  skipFields()
  writer.raw(reader.bytes.subarray(start, reader.pos))
}

/** Copies a multi's headers, and calls `copyPart` after each but the last. */
function copyMulti(reader: JuteReader, writer: FrameWriter, copyPart: (type: number) => void): void {
  for (;;) {
    const type = reader.int()
    const isLast = reader.boolean()
    writer.int(type).boolean(isLast).int(reader.int())
    if (isLast) return
    copyPart(type)
  }
}

export class ChrootTranslator {
  readonly #prefix: ByteString
  readonly #scratch = new FrameWriter()

  constructor(prefix: ByteString) {
    this.#prefix = prefix
  }

  /** Returns the request that `body` writes, with the server's paths. */
  encodeRequest(type: number, body: (writer: FrameWriter) => void): Buffer {
    const to = this.#scratch
    to.take() // Discards what a request that threw has left.
    body(to)
    if (requestsWithoutPath.has(type)) return to.take()
    const reader = new JuteReader(to.take())
    const copyPart = (partType: number) => {
      to.string(addChroot(this.#prefix, reader.string()))
      copySkipped(reader, to, () => skipRequestFields(partType, reader))
    }
    if (type === opCodes.multi || type === opCodes.multiRead) copyMulti(reader, to, copyPart)
    else copyPart(type)
    return to.take()
  }

  /** Returns a successful response, with the names of created znodes as seen from the chroot. */
  decodeResponse(type: number, reader: JuteReader): JuteReader {
    if (type !== opCodes.multi && !createRequests.has(type)) return reader
    const writer = this.#scratch
    writer.take()
    const copyPart = (partType: number) => {
      if (createRequests.has(partType)) {
        const path = reader.string()
        writer.string(stripChroot(this.#prefix, path) ?? path)
      }
      copySkipped(reader, writer, () => {
        reader.pos += countFixedResponseBytes(partType)
      })
    }
    if (type === opCodes.multi) copyMulti(reader, writer, copyPart)
    else copyPart(type)
    return new JuteReader(writer.take())
  }
}

/** Returns the size of a write's response without its path: a stat, an error code, or nothing. */
function countFixedResponseBytes(type: number): number {
  if (type === opCodes.error) return 4
  return type === opCodes.setData || (createRequests.has(type) && type !== opCodes.create) ? statBytes : 0
}

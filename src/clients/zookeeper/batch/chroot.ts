// Translates paths between a chroot and the server, which knows nothing of chroots. Encoded requests are rewritten, so
// that no caller can forget it and write outside the chroot.
// Source: apache/zookeeper `zookeeper.jute`, `MultiOperationRecord.java`, `MultiResponse.java`.

import { type ByteString, JuteReader } from '../../../formats/zookeeper/jute.ts'
import { FrameWriter } from './frame-writer.ts'
import { opCodes } from './protocol.ts'
import { statBytes } from './stat.ts'

/** Returns the prefix for all paths: the chroot's bytes, which is empty if there is none. */
export const toChrootPrefix = (chroot = ''): ByteString => Buffer.from(chroot).toString('latin1')

const addChroot = (chrootPrefix: ByteString, path: ByteString): ByteString =>
  path === '/' && chrootPrefix !== '' ? chrootPrefix : `${chrootPrefix}${path}`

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
function skipRequestFields(opCode: number, reader: JuteReader): void {
  if (createRequests.has(opCode)) {
    reader.buffer()
    reader.acls()
    reader.int()
    if (opCode === opCodes.createTtl) reader.long()
    return
  }
  switch (opCode) {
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
      throw new TypeError(`the paths in a request of type ${opCode} are unknown, so it can't be sent below a chroot`)
  }
}

/** Copies the bytes that `skipFields` passes. */
function copySkipped(reader: JuteReader, writer: FrameWriter, skipFields: () => void): void {
  const startOffset = reader.pos
  skipFields()
  writer.raw(reader.bytes.subarray(startOffset, reader.pos))
}

/** Copies a multi's headers, and calls `copyPart` after each but the last. */
function copyMulti(reader: JuteReader, writer: FrameWriter, copyOperation: (opCode: number) => void): void {
  for (;;) {
    const opCode = reader.int()
    const isLast = reader.boolean()
    writer.int(opCode).boolean(isLast).int(reader.int())
    if (isLast) return
    copyOperation(opCode)
  }
}

export class ChrootTranslator {
  readonly #chrootPrefix: ByteString
  readonly #scratchWriter = new FrameWriter()

  constructor(chrootPrefix: ByteString) {
    this.#chrootPrefix = chrootPrefix
  }

  /** Returns the request that `writeBody` writes, with the server's paths. */
  encodeRequest(opCode: number, writeBody: (writer: FrameWriter) => void): Buffer {
    const scratchWriter = this.#scratchWriter
    scratchWriter.take() // Discards what a request that threw has left.
    writeBody(scratchWriter)
    if (requestsWithoutPath.has(opCode)) return scratchWriter.take()
    const reader = new JuteReader(scratchWriter.take())
    const copyOperation = (partOpCode: number) => {
      scratchWriter.string(addChroot(this.#chrootPrefix, reader.string()))
      copySkipped(reader, scratchWriter, () => skipRequestFields(partOpCode, reader))
    }
    if (opCode === opCodes.multi || opCode === opCodes.multiRead) copyMulti(reader, scratchWriter, copyOperation)
    else copyOperation(opCode)
    return scratchWriter.take()
  }

  /** Returns a successful response, with the names of created znodes as seen from the chroot. */
  decodeResponse(opCode: number, reader: JuteReader): JuteReader {
    if (opCode !== opCodes.multi && !createRequests.has(opCode)) return reader
    const writer = this.#scratchWriter
    writer.take()
    const copyOperation = (partOpCode: number) => {
      if (createRequests.has(partOpCode)) {
        const createdPath = reader.string()
        writer.string(stripChroot(this.#chrootPrefix, createdPath) ?? createdPath)
      }
      copySkipped(reader, writer, () => {
        reader.pos += countFixedResponseBytes(partOpCode)
      })
    }
    if (opCode === opCodes.multi) copyMulti(reader, writer, copyOperation)
    else copyOperation(opCode)
    return new JuteReader(writer.take())
  }
}

/** Returns the size of a write's response without its path: a stat, an error code, or nothing. */
function countFixedResponseBytes(opCode: number): number {
  if (opCode === opCodes.error) return 4
  return opCode === opCodes.setData || (createRequests.has(opCode) && opCode !== opCodes.create) ? statBytes : 0
}

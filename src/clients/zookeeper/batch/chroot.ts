// Translates paths between a chroot and the server, which knows nothing of chroots. Encoded requests are rewritten, so
// that no caller can forget it and write outside the chroot.
// Source: apache/zookeeper `zookeeper.jute`, `MultiOperationRecord.java`, `MultiResponse.java`.

import { type ByteString, JuteReader } from '../../../formats/zookeeper/jute.ts'
import { FrameWriter } from './frame-writer.ts'
import { opCodes } from './protocol.ts'
import { statBytes } from './stat.ts'

/** Returns the prefix for all paths: the chroot's bytes, which is empty if there is none. */
export const toChrootPrefix = (chroot = ''): ByteString => Buffer.from(chroot).toString('latin1')

const addChroot = (chrootPrefix: ByteString, chrootRelativePath: ByteString): ByteString =>
  chrootRelativePath === '/' && chrootPrefix !== '' ? chrootPrefix : `${chrootPrefix}${chrootRelativePath}`

/** Returns the path as seen from the chroot, or undefined if it is outside. */
export function stripChroot(chrootPath: ByteString, path: ByteString): ByteString | undefined {
  if (path === chrootPath) return '/'
  return path.startsWith(chrootPath) && path[chrootPath.length] === '/' ? path.slice(chrootPath.length) : undefined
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
function skipRequestFields(opCode: number, requestReader: JuteReader): void {
  if (createRequests.has(opCode)) {
    requestReader.buffer()
    requestReader.acls()
    requestReader.int()
    if (opCode === opCodes.createTtl) requestReader.long()
    return
  }
  switch (opCode) {
    case opCodes.setData:
      requestReader.buffer()
      requestReader.int()
      return
    case opCodes.setAcl:
      requestReader.acls()
      requestReader.int()
      return
    case opCodes.delete:
    case opCodes.check:
    case opCodes.addWatch:
    case opCodes.removeWatches:
      requestReader.int()
      return
    case opCodes.exists:
    case opCodes.getData:
    case opCodes.getChildren:
    case opCodes.getChildren2:
      requestReader.boolean()
      return
    case opCodes.getAcl:
    case opCodes.getAllChildrenNumber:
    case opCodes.sync:
      return
    default:
      throw new TypeError(`the paths in a request of type ${opCode} are unknown, so it can't be sent below a chroot`)
  }
}

/** Copies the bytes that `skipFields` passes. */
function copySkipped(reader: JuteReader, writer: FrameWriter, skipFields: () => void): void {
  const skipStartOffset = reader.pos
  skipFields()
  writer.raw(reader.bytes.subarray(skipStartOffset, reader.pos))
}

/** Copies a multi's headers, and calls `copyOperationBody` after each but the last. */
function copyMulti(reader: JuteReader, writer: FrameWriter, copyOperationBody: (opCode: number) => void): void {
  for (;;) {
    const opCode = reader.int()
    const isEndOfMulti = reader.boolean()
    writer.int(opCode).boolean(isEndOfMulti).int(reader.int())
    if (isEndOfMulti) return
    copyOperationBody(opCode)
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
    const copyRequestOperation = (subOpCode: number) => {
      scratchWriter.string(addChroot(this.#chrootPrefix, reader.string()))
      copySkipped(reader, scratchWriter, () => skipRequestFields(subOpCode, reader))
    }
    if (opCode === opCodes.multi || opCode === opCodes.multiRead) copyMulti(reader, scratchWriter, copyRequestOperation)
    else copyRequestOperation(opCode)
    return scratchWriter.take()
  }

  /** Returns a successful response, with the names of created znodes as seen from the chroot. */
  decodeResponse(opCode: number, responseReader: JuteReader): JuteReader {
    if (opCode !== opCodes.multi && !createRequests.has(opCode)) return responseReader
    const writer = this.#scratchWriter
    writer.take()
    const copyOperationResult = (partOpCode: number) => {
      if (createRequests.has(partOpCode)) {
        const createdPath = responseReader.string()
        writer.string(stripChroot(this.#chrootPrefix, createdPath) ?? createdPath)
      }
      copySkipped(responseReader, writer, () => {
        responseReader.pos += countFixedResponseBytes(partOpCode)
      })
    }
    if (opCode === opCodes.multi) copyMulti(responseReader, writer, copyOperationResult)
    else copyOperationResult(opCode)
    return new JuteReader(writer.take())
  }
}

/** Returns the size of a write's response without its path: a stat, an error code, or nothing. */
function countFixedResponseBytes(opCode: number): number {
  if (opCode === opCodes.error) return 4
  return opCode === opCodes.setData || (createRequests.has(opCode) && opCode !== opCodes.create) ? statBytes : 0
}

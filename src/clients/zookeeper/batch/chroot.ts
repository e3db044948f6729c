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
function skipRequestFields(type: number, from: JuteReader): void {
  if (createRequests.has(type)) {
    from.buffer()
    from.acls()
    from.int()
    if (type === opCodes.createTtl) from.long()
    return
  }
  switch (type) {
    case opCodes.setData:
      from.buffer()
      from.int()
      return
    case opCodes.setAcl:
      from.acls()
      from.int()
      return
    case opCodes.delete:
    case opCodes.check:
    case opCodes.addWatch:
    case opCodes.removeWatches:
      from.int()
      return
    case opCodes.exists:
    case opCodes.getData:
    case opCodes.getChildren:
    case opCodes.getChildren2:
      from.boolean()
      return
    case opCodes.getAcl:
    case opCodes.sync:
      return
    default:
      throw new TypeError(`the paths in a request of type ${type} are unknown, so it can't be sent below a chroot`)
  }
}

/** Copies the bytes that `skip` passes. */
function copySkipped(from: JuteReader, to: FrameWriter, skip: () => void): void {
  const start = from.at
  skip()
  to.raw(from.bytes.subarray(start, from.at))
}

/** Copies a multi's headers, and calls `copyPart` after each but the last. */
function copyMulti(from: JuteReader, to: FrameWriter, copyPart: (type: number) => void): void {
  for (;;) {
    const type = from.int()
    const isLast = from.boolean()
    to.int(type).boolean(isLast).int(from.int())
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
  encodeRequest(type: number, body: (to: FrameWriter) => void): Buffer {
    const to = this.#scratch
    to.take() // Discards what a request that threw has left.
    body(to)
    if (requestsWithoutPath.has(type)) return to.take()
    const from = new JuteReader(to.take())
    const copyPart = (partType: number) => {
      to.string(addChroot(this.#prefix, from.string()))
      copySkipped(from, to, () => skipRequestFields(partType, from))
    }
    if (type === opCodes.multi || type === opCodes.multiRead) copyMulti(from, to, copyPart)
    else copyPart(type)
    return to.take()
  }

  /** Returns a successful response, with the names of created znodes as seen from the chroot. */
  decodeResponse(type: number, from: JuteReader): JuteReader {
    if (type !== opCodes.multi && !createRequests.has(type)) return from
    const to = this.#scratch
    to.take()
    const copyPart = (partType: number) => {
      if (createRequests.has(partType)) {
        const path = from.string()
        to.string(stripChroot(this.#prefix, path) ?? path)
      }
      copySkipped(from, to, () => {
        from.at += countFixedResponseBytes(partType)
      })
    }
    if (type === opCodes.multi) copyMulti(from, to, copyPart)
    else copyPart(type)
    return new JuteReader(to.take())
  }
}

/** Returns the size of a write's response without its path: a stat, an error code, or nothing. */
function countFixedResponseBytes(type: number): number {
  if (type === opCodes.error) return 4
  return type === opCodes.setData || (createRequests.has(type) && type !== opCodes.create) ? statBytes : 0
}

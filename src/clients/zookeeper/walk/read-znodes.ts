// Reads a copy made by `dumpAllZnodesThroughApi`, and verifies each line.

import { z } from 'zod'
import { OperationError } from '../../../base/errors.ts'
import type { Acl } from '../../../formats/zookeeper/acl.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'

/**
 * A znode in a backup. The lifetimes `ttl` and `container` can be detected only from a server's files, not through the
 * API.
 */
export interface BackedUpZnode {
  readonly path: ByteString
  readonly data: Buffer | null
  readonly acl: readonly Acl[]
  readonly lifetime: 'persistent' | 'ephemeral' | 'container' | 'ttl'
  readonly ttlMs?: bigint | undefined
  readonly createdCount: number
  readonly aclOrigin?: string | undefined
}

/**
 * Names the transaction that gave a znode its ACL, if that was its creation. A later change has no zxid, and its
 * version can come again after a restore. The time tells ensembles apart.
 */
export const toAclOrigin = (czxid: bigint, ctime: number, aclVersion: number): string | undefined =>
  aclVersion === 0 ? [czxid, ctime].join() : undefined

const hexNumberSchema = z.string().regex(/^0x[0-9a-f]{1,16}$/)

const headerSchema = z.object({
  zxid: hexNumberSchema.nullable(),
  znodes: z.int().min(1),
  claim: z.enum(['exact', 'except', 'fuzzy']),
})

const znodeLineSchema = z.object({
  path: z.string().startsWith('/'),
  dataBase64: z.base64().nullable(),
  acl: z.array(z.object({ perms: z.int(), scheme: z.string(), id: z.string() })),
  stat: z.object({
    czxid: hexNumberSchema,
    mzxid: hexNumberSchema,
    pzxid: hexNumberSchema,
    ctime: z.number(),
    mtime: z.number(),
    version: z.int32(),
    aversion: z.int32(),
    ephemeralOwner: hexNumberSchema,
  }),
  persisted: z.object({ cversion: z.int() }),
})

export type ZnodeApiDumpStat = z.output<typeof znodeLineSchema>['stat']
export type ZnodeApiDumpHeader = z.output<typeof headerSchema>

export class DamagedZnodeDumpError extends OperationError {
  override readonly name = 'DamagedZnodeDumpError'
}

const raw = (unicodeText: string): ByteString => Buffer.from(unicodeText, 'utf8').toString('latin1')

/**
 * Parses the JSON lines of a backup made through ZooKeeper's API, and calls `onZnode` for each znode.
 * @throws DamagedZnodeDumpError if a line is wrong or missing, or a znode has no parent
 */
export async function parseZnodeApiDump(
  dumpStream: AsyncIterable<Uint8Array>,
  onZnode: (znode: BackedUpZnode, dumpStat: ZnodeApiDumpStat) => void,
): Promise<ZnodeApiDumpHeader> {
  let header: ZnodeApiDumpHeader | undefined
  let lineNumber = 0
  const seenPaths = new Set<ByteString>()
  for await (const line of linesOf(dumpStream)) {
    lineNumber++
    if (lineNumber === 1) {
      header = parsed(headerSchema, line, lineNumber)
      continue
    }
    const { path, dataBase64, acl, stat, persisted } = parsed(znodeLineSchema, line, lineNumber)
    const pathKey = raw(path)
    if (seenPaths.has(pathKey)) throw new DamagedZnodeDumpError(`line ${lineNumber}: ${path} for the second time`)
    seenPaths.add(pathKey)
    onZnode(
      {
        path: pathKey,
        data: dataBase64 === null ? null : Buffer.from(dataBase64, 'base64'),
        acl: acl.map(({ perms, scheme, id }) => ({ perms, scheme: raw(scheme), id: raw(id) })),
        lifetime: BigInt(stat.ephemeralOwner) === 0n ? 'persistent' : 'ephemeral',
        createdCount: persisted.cversion,
        aclOrigin: toAclOrigin(BigInt(stat.czxid), stat.ctime, stat.aversion),
      },
      stat,
    )
  }
  if (!header) throw new DamagedZnodeDumpError('it has no first line')
  if (seenPaths.size !== header.znodes)
    throw new DamagedZnodeDumpError(`${seenPaths.size} znodes, the first line says ${header.znodes}: it was cut off`)
  for (const dumpedPath of seenPaths) {
    const parentPath = dumpedPath.slice(0, dumpedPath.lastIndexOf('/')) || '/'
    if (!seenPaths.has(parentPath)) throw new DamagedZnodeDumpError(`${dumpedPath} without ${parentPath}`)
  }
  return header
}

function parsed<T>(lineSchema: z.ZodType<T>, line: string, lineNumber: number): T {
  let lineJson: unknown
  try {
    lineJson = JSON.parse(line)
  } catch {
    throw new DamagedZnodeDumpError(`line ${lineNumber} is not JSON`)
  }
  const parseResult = lineSchema.safeParse(lineJson)
  if (parseResult.success) return parseResult.data
  throw new DamagedZnodeDumpError(`line ${lineNumber}: ${z.prettifyError(parseResult.error).replaceAll('\n', ' ')}`)
}

/** The size limit for one line. A server's longest response has 64 MiB, and base64 adds a third. */
const maxLineBytes = 128 * 1024 * 1024

/**
 * Splits a byte stream into lines.
 * @throws DamagedZnodeDumpError if the last line is incomplete
 */
async function* linesOf(byteStream: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let partialLineChunks: Uint8Array[] = []
  let partialLineSize = 0
  for await (const chunk of byteStream) {
    let lineStart = 0
    for (let lineEnd = chunk.indexOf(10); lineEnd >= 0; lineEnd = chunk.indexOf(10, lineStart)) {
      yield Buffer.concat([...partialLineChunks, chunk.subarray(lineStart, lineEnd)]).toString('utf8')
      partialLineChunks = []
      partialLineSize = 0
      lineStart = lineEnd + 1
    }
    if (lineStart < chunk.length) partialLineChunks.push(chunk.subarray(lineStart))
    partialLineSize += chunk.length - lineStart
    if (partialLineSize > maxLineBytes) throw new DamagedZnodeDumpError(`a line is longer than ${maxLineBytes} bytes`)
  }
  if (partialLineChunks.length > 0) throw new DamagedZnodeDumpError('its last line has no end: it was cut off')
}

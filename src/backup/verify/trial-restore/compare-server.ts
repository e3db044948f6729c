// Compares every znode of a scratch ZooKeeper with the backup that it was started from.

import type { Duplex } from 'node:stream'
import { OperationError } from '../../../base/errors.ts'
import { InFlightRequestLimiter } from '../../../clients/zookeeper/batch/active-requests.ts'
import { type BatchClient, openBatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { opCodes, readAcl } from '../../../clients/zookeeper/batch/protocol.ts'
import { toZookeeperError, zookeeperErrorCodes } from '../../../clients/zookeeper/session/errors.ts'
import { apiResponseToZnode } from '../../../clients/zookeeper/walk/znode-line.ts'
import { formatHex } from '../../../formats/zookeeper/damage.ts'
import type { DataTree } from '../../../formats/zookeeper/data-tree.ts'
import { isSameZnodeData, znodeStatFields } from '../../../formats/zookeeper/diff-states.ts'
import { type ByteString, decodeZookeeperText } from '../../../formats/zookeeper/jute.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import type { ReplayRulesVersion } from '../../../formats/zookeeper/replay.ts'
import { getClientVisibleOwner, type Znode } from '../../../formats/zookeeper/tree.ts'
import { scratchSuperUserAuth } from './scratch-server.ts'

interface Difference {
  readonly path: string
  readonly observed: string
  readonly expected: string
}

export interface ScratchServerComparison {
  readonly znodes: number
  /** The first few differences. `differing` is the total count. */
  readonly differences: readonly Difference[]
  readonly differing: number
  /** Names of znodes and fields that a server changes by itself. */
  readonly excluded: readonly string[]
}

interface CompareOptions {
  /** The expected tree, replayed by the rules of the running server, not of the version that wrote the files. */
  readonly expectedTree: DataTree
  /** The last transaction in `expectedTree`. */
  readonly zxid: bigint
  readonly progress?: (comparedZnodeCount: number) => void
}

const maxReportedDifferences = 20
/** The limits on concurrent reads: enough requests to keep the server busy, and a cap on the data held in memory. */
const inFlightLimits = { maxRequests: 256, maxBytes: 4 * 1024 * 1024 }
/** The session timeout that we request. The server grants 60 s, and gets a third of this time for the handshake. */
const sessionMs = 90_000

/**
 * Compares every znode of the backup with the server's. Comparing child counts also finds znodes that the backup
 * doesn't have.
 * @throws Error if the server changed its state by itself, or the connection breaks
 */
export async function compareScratchZookeeperWithBackup(
  serverSocket: Duplex,
  { expectedTree, zxid, progress }: CompareOptions,
): Promise<ScratchServerComparison> {
  const zkEndpoint = { name: 'the scratch ZooKeeper', connect: async () => serverSocket }
  await using client = await openBatchClient({
    endpoints: [zkEndpoint],
    timeoutMs: sessionMs,
    auth: scratchSuperUserAuth,
  })
  const firstDiffs: Difference[] = []
  const exclusionLabels = new Set<string>()
  let diffCount = 0
  let comparedCount = 0
  const compareZnode = (znodeKey: string, backupZnode: Znode, servedZnode: Znode | undefined): void => {
    comparedCount++
    progress?.(comparedCount)
    for (const { fieldName, actual, expected } of differingFields(backupZnode, servedZnode, expectedTree.rules)) {
      const exclusionLabel = exclusionFor(znodeKey, fieldName)
      if (exclusionLabel !== undefined) {
        exclusionLabels.add(exclusionLabel)
        continue
      }
      diffCount++
      if (firstDiffs.length < maxReportedDifferences)
        firstDiffs.push({ path: znodeKeyToPath(znodeKey), observed: `${fieldName} ${actual}`, expected })
      return
    }
  }
  await readEachServedZnode(client, expectedTree, compareZnode)
  // Opening our session must be the server's only new transaction. Any other, such as an expired session, would show
  // up as a difference.
  if (client.zxid !== zxid + 1n)
    throw new OperationError(
      `the scratch ZooKeeper went on by itself to ${formatHex(client.zxid)}, from ${formatHex(zxid)}`,
    )
  return { znodes: comparedCount, differences: firstDiffs, differing: diffCount, excluded: [...exclusionLabels].sort() }
}

/** Asks the server for each znode of `backupTree`, many at once. `servedZnode` is undefined if the server lacks it. */
export async function readEachServedZnode(
  client: BatchClient,
  backupTree: DataTree,
  onZnode: (znodeKey: string, backupZnode: Znode, servedZnode: Znode | undefined) => void,
): Promise<void> {
  const limiter = new InFlightRequestLimiter(inFlightLimits)
  for await (const [znodeKey, backupZnode] of backupTree.znodes()) {
    const backupZnodeCopy = { ...backupZnode, data: backupZnode.data && Buffer.from(backupZnode.data) }
    const dataLength = backupZnodeCopy.data?.length ?? 0
    await limiter.waitForCapacity(dataLength)
    limiter.add(
      dataLength,
      readZnode(client, znodeKey || '/').then(servedZnode => onZnode(znodeKey, backupZnodeCopy, servedZnode)),
    )
  }
  await limiter.drain()
}

/** Reads a znode from the server. Returns undefined if it does not exist. */
function readZnode(client: BatchClient, znodePath: ByteString): Promise<Znode | undefined> {
  const { promise, resolve, reject } = Promise.withResolvers<Znode | undefined>()
  let data: Buffer | null = null
  client.askPath(opCodes.getData, znodePath, (error, dataReply) => {
    if (error === 0) data = dataReply.buffer()
  })
  client.askPath(opCodes.getAcl, znodePath, (error, body) => {
    if (error === zookeeperErrorCodes.noNode) resolve(undefined)
    else if (error !== 0) reject(toZookeeperError(error, `read ${znodePath}`, client.why ?? ''))
    else resolve(apiResponseToZnode({ data, acl: readAcl(body), stat: body.bytes.subarray(body.pos, body.end) }))
  })
  return promise
}

interface Field {
  readonly fieldName: string
  readonly actual: string
  readonly expected: string
}

/** Yields the fields that differ. A missing znode counts as one field. */
export function* differingFields(znode: Znode, served: Znode | undefined, rules: ReplayRulesVersion): Generator<Field> {
  if (!served) {
    yield { fieldName: 'znode', actual: 'nothing there', expected: 'a znode' }
    return
  }
  const formatSize = (znodeData: Buffer | null) => (znodeData === null ? 'null' : `${znodeData.length} B`)
  if (!isSameZnodeData(served.data, znode.data))
    yield { fieldName: 'data', actual: formatSize(served.data), expected: `${formatSize(znode.data)} of other bytes` }
  const servedAclText = formatAcl(served.acl)
  const wantedAclText = formatAcl(znode.acl)
  if (servedAclText !== wantedAclText) yield { fieldName: 'ACL', actual: servedAclText, expected: wantedAclText }
  const wantedZnode = { ...znode, ephemeralOwner: getClientVisibleOwner(znode.ephemeralOwner, rules) }
  for (const fieldName of znodeStatFields)
    if (served[fieldName] !== wantedZnode[fieldName])
      yield { fieldName, actual: formatStatValue(served[fieldName]), expected: formatStatValue(wantedZnode[fieldName]) }
}

const formatStatValue = (statFieldValue: bigint | number): string =>
  typeof statFieldValue === 'bigint' ? formatHex(statFieldValue) : String(statFieldValue)

/**
 * Formats an ACL for comparison. ACLs are compared as text, because Java serves each half of a character beyond the BMP
 * as U+FFFD.
 */
const formatAcl = (acl: Znode['acl'] = []): string =>
  acl.map(({ perms, scheme, id }) => `${decodeZookeeperText(scheme)}:${decodeZookeeperText(id)}:${perms}`).join(', ') ||
  'none'

const configPath = '/zookeeper/config'

/**
 * Returns a label if the field is excluded from the comparison because a server writes it without a transaction:
 * /zookeeper/config at its start (since 3.5), and the counts of quotas (DataTree.addConfigNode, DataTree.setupQuota).
 */
function exclusionFor(znodeKey: string, znodeFieldName: string): string | undefined {
  if (znodeKey === configPath) return configPath
  if (znodeKey === '/zookeeper' && znodeFieldName === 'children') return `${configPath} as a child of /zookeeper`
  if (znodeFieldName === 'data' && znodeKey.startsWith('/zookeeper/quota/') && znodeKey.endsWith('/zookeeper_stats'))
    return 'counts of quotas (zookeeper_stats)'
  return undefined
}

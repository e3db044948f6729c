// Formats one znode: its stat, ACL, data and children.

import { formatBytes } from '../../base/text/format.ts'
import { toPrintableLine } from '../../base/text/one-line.ts'
import type { Acl } from '../../formats/zookeeper/acl.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import type { InspectedZookeeperState } from '../../formats/zookeeper/inspect.ts'
import { decodeZookeeperText } from '../../formats/zookeeper/jute.ts'
import { znodeKeyToPath } from '../../formats/zookeeper/print-tree.ts'
import type { ReplayRulesVersion } from '../../formats/zookeeper/replay.ts'
import { CONTAINER_OWNER, decodeTtlOwner, getClientVisibleOwner, type Znode } from '../../formats/zookeeper/tree.ts'
import { alignColumns } from './columns.ts'
import { childMatcher, pathToZnodeKey } from './subtree.ts'

const maxTextBytes = 4096
const maxDumpedBytes = 256

interface Child {
  readonly znodeKey: string
  readonly children: number
  readonly bytes: number
}

/** Formats the znode at `path`, reading the tree once. Returns undefined if the znode does not exist. */
export async function formatZnodeDetails(
  { state }: InspectedZookeeperState,
  path: string,
): Promise<string | undefined> {
  const wantedZnodeKey = pathToZnodeKey(path)
  const isChildKey = childMatcher(path)
  const children: Child[] = []
  let foundZnode: Znode | undefined
  for await (const [znodeKey, znode] of state.znodes()) {
    if (znodeKey === wantedZnodeKey) foundZnode = { ...znode, data: znode.data && Buffer.from(znode.data) }
    else if (isChildKey(znodeKey)) children.push({ znodeKey, children: znode.children, bytes: znode.data?.length ?? 0 })
  }
  return foundZnode && formatZnode(path, foundZnode, children, state.rules)
}

function formatZnode(path: string, znode: Znode, children: readonly Child[], replayRules: ReplayRulesVersion): string {
  const { czxid, mzxid, pzxid, ctime, mtime, version, aversion } = znode
  const clientVisibleCversion = (2 * znode.cversion - znode.children) | 0
  const statRows = [
    ['created', `${formatHex(czxid)}  ${formatTimestamp(ctime)}`],
    ['data set', `${formatHex(mzxid)}  ${formatTimestamp(mtime)}  version ${version}`],
    ['children', `${formatHex(pzxid)}  ${znode.children} now  cversion ${clientVisibleCversion}`],
    ['lives', lifetime(znode, replayRules)],
    ...(znode.acl ?? []).map((aclEntry, entryIndex) => [
      entryIndex === 0 ? 'ACL' : '',
      entryIndex === 0 ? `${formatAclEntry(aclEntry)}  aversion ${aversion}` : formatAclEntry(aclEntry),
    ]),
  ]
  return [
    toPrintableLine(path),
    ...alignColumns(statRows, 0).map(alignedRow => `  ${alignedRow}`),
    '',
    ...dataLines(znode.data),
    ...childLines(children),
  ].join('\n')
}

const formatTimestamp = (epochMs: number): string => {
  const date = new Date(epochMs)
  return Number.isNaN(date.getTime()) ? `${epochMs} ms` : date.toISOString()
}

function lifetime({ ephemeralOwner: ownerId }: Znode, replayRules: ReplayRulesVersion): string {
  if (ownerId === 0n) return 'until it is deleted'
  if (getClientVisibleOwner(ownerId, replayRules) !== 0n) return `as long as session ${formatHex(ownerId)} (ephemeral)`
  return ownerId === CONTAINER_OWNER
    ? 'until its last child is deleted (container)'
    : `${decodeTtlOwner(ownerId)} ms after its last change (TTL)`
}

/** Formats an ACL entry the way zkCli.sh does. */
function formatAclEntry({ perms, scheme, id }: Acl): string {
  const bitLetterPairs = [
    [4, 'c'],
    [8, 'd'],
    [1, 'r'],
    [2, 'w'],
    [16, 'a'],
  ] as const
  const permLetters = bitLetterPairs.map(([permissionBit, letter]) => (perms & permissionBit ? letter : '')).join('')
  return toPrintableLine(`${decodeZookeeperText(scheme)}:${decodeZookeeperText(id)}:${permLetters || '(nothing)'}`)
}

function dataLines(znodeData: Buffer | null): readonly string[] {
  if (znodeData === null) return ['Data: none (null)']
  if (znodeData.length === 0) return ['Data: empty']
  const heading = `Data, ${formatBytes(znodeData.length)}:`
  const printableText = printable(znodeData)
  if (printableText !== undefined) {
    return [heading, ...printableText.split('\n').map(line => `  ${line}`), ...cut(znodeData.length, maxTextBytes)]
  }
  return [heading, ...hexLines(znodeData.subarray(0, maxDumpedBytes)), ...cut(znodeData.length, maxDumpedBytes)]
}

const cut = (totalBytes: number, shown: number): readonly string[] =>
  totalBytes > shown ? [`  … ${totalBytes - shown} bytes more; all of it in base64:  the same command with --json`] : []

/**
 * Returns the data as text, truncated if it is long. Returns undefined unless it is UTF-8 without control characters.
 */
function printable(znodeData: Buffer): string | undefined {
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(znodeData.subarray(0, maxTextBytes), { stream: true })
    return /^[^\p{Cc}\p{Cf}\u2028\u2029]*$/u.test(text.replaceAll(/[\n\t]/g, '')) ? text : undefined
  } catch {
    return undefined // Not UTF-8: shown as bytes.
  }
}

function hexLines(bytes: Buffer): readonly string[] {
  return Array.from({ length: Math.ceil(bytes.length / 16) }, (_, rowIndex) => {
    const rowBytes = bytes.subarray(rowIndex * 16, rowIndex * 16 + 16)
    const asciiText = rowBytes.toString('latin1').replaceAll(/[^ -~]/g, '.')
    const hexDigits = (rowBytes.toString('hex').match(/../g) ?? []).join(' ')
    return `  ${(rowIndex * 16).toString(16).padStart(8, '0')}  ${hexDigits.padEnd(47)}  ${asciiText}`
  })
}

function childLines(childZnodeSummaries: readonly Child[]): readonly string[] {
  if (childZnodeSummaries.length === 0) return ['', 'No children.']
  const childTableRows = childZnodeSummaries
    .toSorted((a, b) => (a.znodeKey < b.znodeKey ? -1 : 1))
    .map(child => [String(child.children), formatBytes(child.bytes), toPrintableLine(znodeKeyToPath(child.znodeKey))])
  return ['', ...alignColumns([['children', 'data', 'child'], ...childTableRows], 2)]
}

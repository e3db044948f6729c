// Formats a tree as lines of JSON.

import { hex } from './damage.ts'
import type { Proven, Unproven } from './data-files.ts'
import { type ByteString, renderText } from './jute.ts'
import type { ReplayRules } from './replay.ts'
import { shownOwner, type Tree, type Znode } from './tree.ts'

/** Formats the only output line for files whose state can't be verified. */
export const unprovenLine = ({ claim, reason, notes }: Unproven): string =>
  JSON.stringify({ zxid: null, znodes: 0, claim, reason, notes })

export interface Totals {
  readonly znodes: number
  readonly dataBytes: number
  readonly ephemerals: number
}

export function treeTotals({ znodes }: Tree, rules: ReplayRules): Totals {
  let dataBytes = 0
  let ephemerals = 0
  for (const handle of znodes.handles()) {
    dataBytes += znodes.dataBytes(handle)
    if (shownOwner(znodes.ephemeralOwner(handle), rules) !== 0n) ephemerals++
  }
  return { znodes: znodes.size, dataBytes, ephemerals }
}

export function headLine(proven: Proven, totals: Totals, sessions: Tree['sessions']): string {
  const { claim, notes, zxid, base, transactions, firstTransaction } = proven
  const { znodes, dataBytes, ephemerals } = totals
  return JSON.stringify({
    zxid: hex(zxid),
    znodes,
    claim,
    notes,
    base: base ?? null,
    txnsReplayed: transactions,
    firstTxnReplayed: firstTransaction === undefined ? null : hex(firstTransaction),
    dataBytes,
    ephemerals,
    sessions: [...sessions].sort(([a], [b]) => (a < b ? -1 : 1)).map(([id, timeoutMs]) => ({ id: hex(id), timeoutMs })),
  })
}

/** Converts a tree key to the path as it is displayed. */
export const renderPath = (key: ByteString): string => (key === '' ? '/' : renderText(key))

/** Escapes line separators and U+FFFD, which readers could mistake for something else. */
function jsonLine(value: unknown): string {
  const line = JSON.stringify(value)
  if (!/[\u2028\u2029\ufffd]/.test(line)) return line
  return line.replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029').replaceAll('\ufffd', '\\ufffd')
}

/** Formats a znode as a JSON line. `path` must come from `renderPath`. */
export function znodeLine(path: string, znode: Znode, rules: ReplayRules): string {
  return jsonLine({
    path,
    dataBase64: znode.data?.toString('base64') ?? null,
    acl: znode.acl?.map(({ perms, scheme, id }) => ({ perms, scheme: renderText(scheme), id: renderText(id) })) ?? [],
    stat: {
      czxid: hex(znode.czxid),
      mzxid: hex(znode.mzxid),
      ctime: znode.ctime,
      mtime: znode.mtime,
      version: znode.version,
      cversion: (2 * znode.cversion - znode.children) | 0,
      aversion: znode.aversion,
      ephemeralOwner: hex(shownOwner(znode.ephemeralOwner, rules)),
      pzxid: hex(znode.pzxid),
    },
    persisted: { cversion: znode.cversion, ephemeralOwner: hex(znode.ephemeralOwner) },
  })
}

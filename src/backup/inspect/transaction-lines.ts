// Formats the changes that `inspect zookeeper --log` prints.

import { toPrintableLine } from '../../base/text/one-line.ts'
import type { ChangeLogEntry, LoggedChange } from '../../formats/zookeeper/changes.ts'
import { type DamageNote, formatHex } from '../../formats/zookeeper/damage.ts'
import { znodeKeyToPath } from '../../formats/zookeeper/print-tree.ts'
import { pathToZnodeKey } from './subtree.ts'
import { formatInspectionNote } from './zookeeper-text.ts'

export interface TransactionLogPrintOptions {
  /** If set, only changes to this znode are printed. */
  readonly path: string | undefined
  readonly json: boolean
  /** Called wherever transactions are missing. */
  readonly onTrouble: (note: DamageNote) => void
}

export async function* formatTransactionLogLines(
  steps: AsyncIterable<ChangeLogEntry>,
  wanted: TransactionLogPrintOptions,
): AsyncGenerator<string> {
  const key = wanted.path === undefined ? undefined : pathToZnodeKey(wanted.path)
  for await (const step of steps) {
    if (step.kind === 'trouble') {
      wanted.onTrouble(step.note)
      yield wanted.json
        ? JSON.stringify({ missing: step.note })
        : `-- transactions are missing here: ${formatInspectionNote(step.note)}`
    } else if (key === undefined || step.change.path === key) {
      yield wanted.json ? JSON.stringify(loggedChangeToJson(step.change)) : asText(step.change)
    }
  }
}

export function loggedChangeToJson({ zxid, time, session, path, ...rest }: LoggedChange) {
  const named = path === undefined ? {} : { path: znodeKeyToPath(path) }
  return { zxid: formatHex(zxid), time, session: formatHex(session), ...rest, ...named }
}

function asText({ zxid, time, session, op, path, version, bytes, ephemeral, sessionEnded }: LoggedChange): string {
  const output = [
    ...(version === undefined ? [] : [`version ${version}`]),
    ...(bytes === undefined ? [] : [`${bytes} B`]),
    ...(sessionEnded ? ['ephemeral, its session ended'] : ephemeral ? ['ephemeral'] : []),
  ]
  return [
    formatHex(zxid).padEnd(13),
    new Date(time).toISOString(),
    formatHex(session).padEnd(18),
    op.padEnd(13),
    path === undefined ? '' : toPrintableLine(znodeKeyToPath(path)),
    output.length === 0 ? '' : `(${output.join(', ')})`,
  ]
    .join(' ')
    .trimEnd()
}

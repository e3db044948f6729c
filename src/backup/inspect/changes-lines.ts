// Formats the changes that `inspect zookeeper --log` prints.

import { oneLine } from '../../base/text/one-line.ts'
import type { LoggedChange, LogStep } from '../../formats/zookeeper/changes.ts'
import { hex, type Note } from '../../formats/zookeeper/damage.ts'
import { renderPath } from '../../formats/zookeeper/print-tree.ts'
import { keyOf } from './subtree.ts'
import { noteText } from './zookeeper-text.ts'

export interface ChangesWanted {
  /** If set, only changes to this znode are printed. */
  readonly path: string | undefined
  readonly json: boolean
  /** Called wherever transactions are missing. */
  readonly onTrouble: (note: Note) => void
}

export async function* changeLines(steps: AsyncIterable<LogStep>, wanted: ChangesWanted): AsyncGenerator<string> {
  const key = wanted.path === undefined ? undefined : keyOf(wanted.path)
  for await (const step of steps) {
    if (step.kind === 'trouble') {
      wanted.onTrouble(step.note)
      yield wanted.json
        ? JSON.stringify({ missing: step.note })
        : `-- transactions are missing here: ${noteText(step.note)}`
    } else if (key === undefined || step.change.path === key) {
      yield wanted.json ? JSON.stringify(changeJson(step.change)) : asText(step.change)
    }
  }
}

export function changeJson({ zxid, time, session, path, ...rest }: LoggedChange) {
  const named = path === undefined ? {} : { path: renderPath(path) }
  return { zxid: hex(zxid), time, session: hex(session), ...rest, ...named }
}

function asText({ zxid, time, session, op, path, version, bytes, ephemeral, sessionEnded }: LoggedChange): string {
  const said = [
    ...(version === undefined ? [] : [`version ${version}`]),
    ...(bytes === undefined ? [] : [`${bytes} B`]),
    ...(sessionEnded ? ['ephemeral, its session ended'] : ephemeral ? ['ephemeral'] : []),
  ]
  return [
    hex(zxid).padEnd(13),
    new Date(time).toISOString(),
    hex(session).padEnd(18),
    op.padEnd(13),
    path === undefined ? '' : oneLine(renderPath(path)),
    said.length === 0 ? '' : `(${said.join(', ')})`,
  ]
    .join(' ')
    .trimEnd()
}

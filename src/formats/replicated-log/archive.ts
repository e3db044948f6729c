// Verifies the tar stream of a hot copy of replicated logs.
import { buffer } from 'node:stream/consumers'
import type { Files } from '../leveldb/directory.ts'
import { tarEntries } from '../tar.ts'
import { LogDamage } from './damage.ts'
import { concerns, describeReplica, type ReplicaDescription } from './description.ts'
import { overlayVariable } from './overlay.ts'
import { registryVariable } from './registry.ts'
import { type Replica, readReplica } from './replica.ts'
import { settleEnd } from './settle-end.ts'

/** The variable that each log of a master holds. */
const variables = { replicated_log: registryVariable, overlay_replicated_log: overlayVariable } as const

export type LogName = keyof typeof variables

export const logVariable = (log: LogName): string => variables[log]

/** The logs are decoded in memory. Real ones have tens of megabytes. */
export const largestArchive = 512 * 1024 * 1024

export type LogVerdict =
  | {
      readonly log: LogName
      readonly sound: true
      readonly replica: Replica
      /** The replica from which a restore starts the masters; see `settleEnd`. */
      readonly settled: Replica
      readonly description: ReplicaDescription
      /** Reasons not to restore the log even though it is intact; see `concerns`. */
      readonly concerns: readonly string[]
    }
  | {
      readonly log: LogName
      readonly sound: false
      /** The damaged file in the log's directory, and the offset in it if known. */
      readonly file: string
      readonly offset: number | undefined
      readonly problem: string
    }

/**
 * Decodes `./replicated_log/…` and `./overlay_replicated_log/…` completely.
 * @throws LogDamage for anything else, or more than `limit` bytes; Error if it is cut off or empty
 */
export async function decodeLogArchive(
  tar: AsyncIterable<unknown>,
  limit: number = largestArchive,
): Promise<LogVerdict[]> {
  const logs = await readArchive(tar, limit)
  return [...logs].map(([log, files]) => checkLog(log, files))
}

/** Decodes one log directory. */
export function checkLog(log: LogName, files: Files): LogVerdict {
  try {
    const replica = readReplica(files)
    const settled = readReplica(settleEnd(files).files)
    return {
      log,
      sound: true,
      replica,
      settled,
      description: describeReplica(replica),
      concerns: concerns(settled, variables[log]),
    }
  } catch (error) {
    if (!(error instanceof LogDamage)) throw error
    return { log, sound: false, file: error.file, offset: error.offset, problem: error.problem }
  }
}

/** Reads the files of each log into memory. @throws the same errors as `decodeLogArchive` */
export async function readArchive(
  tar: AsyncIterable<unknown>,
  limit: number = largestArchive,
): Promise<Map<LogName, Map<string, Uint8Array>>> {
  const logs = new Map<LogName, Map<string, Uint8Array>>()
  let total = 0
  for await (const entry of tarEntries(tar)) {
    const { name: path, type, size = 0 } = entry.header
    const [, folder = '', file = ''] = /^(?:\.\/)?([^/]+)\/?([^/]*)$/.exec(path) ?? []
    const plain = type === 'file' && file !== ''
    if (!isLog(folder) || (!plain && !(type === 'directory' && file === ''))) {
      throw new LogDamage({ file: path }, `does not belong into an archive of replicated logs (${type})`)
    }
    total += size
    if (total > limit)
      throw new LogDamage({ file: path }, `takes the archive beyond ${limit} bytes, the most that is decoded`)
    const files = logs.get(folder) ?? new Map<string, Uint8Array>()
    logs.set(folder, files)
    if (files.has(file)) throw new LogDamage({ file: path }, 'is twice in the archive')
    const content = await buffer(entry)
    if (plain) files.set(file, content)
  }
  if (logs.size === 0) throw new Error('the archive holds no replicated log')
  return logs
}

function isLog(name: string): name is LogName {
  return Object.hasOwn(variables, name)
}

// Reads a unit's new entries from one node's systemd journal.

import { z } from 'zod'
import { readScript } from '../../base/shell/script.ts'
import type { Host } from '../../clients/ssh/host.ts'
import { runScriptOrThrow } from '../../clients/ssh/run-or-throw.ts'
import { dcosUnitPrefix } from '../../cluster/dcos/units.ts'

export interface SystemdJournalEntry {
  /** The entry's time in microseconds since the epoch, by the node's clock. */
  readonly time: number
  readonly text: string
}

export interface SystemdJournalBatch {
  readonly entries: readonly SystemdJournalEntry[]
  /** The node's time just before reading. The batch has every entry up to that time. */
  readonly upTo: number
  /** The `journalctl` argument that continues after the last entry. */
  readonly next: string
  /**
   * True if there were too many entries and only the newest are included. Reads after a cursor drop none: the rest
   * comes next time.
   */
  readonly cut: boolean
  /** What the operator should know about the files from which entries come. */
  readonly notes?: readonly string[]
}

/** The most entries to read from one node at a time. */
export const maxJournalEntriesPerRead = 20_000

const readJournalScript = readScript(import.meta, 'scripts/read-journal.sh')

const readTimeoutMs = 60_000
const maxBytes = 128 * 1024 * 1024

/** A message that isn't UTF-8 arrives as an array of bytes (systemd, Journal Export Formats). */
const messageSchema = z.union([z.string(), z.array(z.int()).transform(bytes => Buffer.from(bytes).toString('utf8'))])
/** Microseconds since the epoch, up to the latest time that a Date can hold. */
const timestampSchema = z.coerce.number().min(0).max(8.64e18)
const entrySchema = z.object({
  __REALTIME_TIMESTAMP: timestampSchema,
  __CURSOR: z.string(),
  MESSAGE: messageSchema.nullish().transform(messageText => messageText ?? ''),
})

const afterCursorFlag = '--after-cursor='

/**
 * Returns the `journalctl` argument that continues from the node's time. It is needed until an entry provides a cursor.
 */
const sinceClock = (nodeTimeMicros: string): string => `--since=@${Math.floor(Number(nodeTimeMicros) / 1e6)}`

/** Returns the `journalctl` argument that starts this many seconds ago. */
export const buildJournalctlSinceFlag = (secondsAgo: number): string => `--since=-${Math.ceil(secondsAgo)}s`

/** Returns the seconds of such an argument. */
export const parseJournalctlSinceFlag = (flag: string): number => Number(/^--since=-(\d+)s$/.exec(flag)?.[1] ?? 0)

/**
 * Reads a unit's entries, starting at the `journalctl` argument `from`.
 * @throws NodeError
 */
export async function readNodeJournal(host: Host, unit: string, from: string): Promise<SystemdJournalBatch> {
  const variables = { unit, prefix: dcosUnitPrefix, from, limit: maxJournalEntriesPerRead }
  const options = { variables, timeoutMs: readTimeoutMs, maxOutputBytes: maxBytes }
  const output = await runScriptOrThrow(host, 'reading the journal', readJournalScript, { runAs: 'root', ...options })
  const [clockText = '', ...outputLines] = output.trimEnd().split('\n', maxJournalEntriesPerRead + 1)
  const records = outputLines.filter(line => line.startsWith('{')).map(line => entrySchema.parse(JSON.parse(line)))
  const last = records.at(-1)
  return {
    entries: records.map(({ __REALTIME_TIMESTAMP: timeMicros, MESSAGE: text }) => ({ time: timeMicros, text })),
    upTo: timestampSchema.parse(clockText),
    next: last ? `${afterCursorFlag}${last.__CURSOR}` : from.startsWith(afterCursorFlag) ? from : sinceClock(clockText),
    cut: records.length === maxJournalEntriesPerRead && !from.startsWith(afterCursorFlag),
  }
}

// Reads a unit's new entries from one node's systemd journal.
import { z } from 'zod'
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
}

/** The most entries to read from one node at a time. */
export const maxJournalEntriesPerRead = 20_000

/**
 * The script that prints the node's time, then a unit's journal entries as JSON. It takes the unit, the start position
 * and the maximum number of entries. It queries the unit with and without the `dcos-` prefix, which an operator may
 * leave out. systemd before 236 has no `--output-fields` and prints all fields. With `--since`, `-n` keeps the oldest
 * entries, and in systemd 219 it doesn't work with `--reverse`, so `head` sets the limit.
 */
const readJournalScript = `
date +%s%6N
fields=--output-fields=MESSAGE
journalctl "$fields" -n 0 >/dev/null 2>&1 || fields=--quiet
entries() { journalctl -o json --all --no-pager --quiet "$fields" --unit="$unit" --unit="${dcosUnitPrefix}$unit" "$@"; }
unit=$1
case $2 in --since=*) ;; *) entries "$2" -n "$3"; exit ;; esac
exec 3>&1
code=$({ { entries "$2" --reverse; echo $? >&4; } | head -n "$3" | tac >&3; } 4>&1)
# 141 is SIGPIPE: head has enough.
[ "$code" = 141 ] || exit "$code"`

const readTimeoutMs = 60_000
const maxBytes = 128 * 1024 * 1024

/** A message that isn't UTF-8 arrives as an array of bytes (systemd, Journal Export Formats). */
const messageSchema = z.union([z.string(), z.array(z.int()).transform(bytes => Buffer.from(bytes).toString('utf8'))])
/** Microseconds since the epoch, up to the latest time that a Date can hold. */
const timestampSchema = z.coerce.number().min(0).max(8.64e18)
const entrySchema = z.object({
  __REALTIME_TIMESTAMP: timestampSchema,
  __CURSOR: z.string(),
  MESSAGE: messageSchema.nullish().transform(text => text ?? ''),
})

const afterCursorFlag = '--after-cursor='

/**
 * Returns the `journalctl` argument that continues from the node's time. It is needed until an entry provides a cursor.
 */
const sinceClock = (microseconds: string): string => `--since=@${Math.floor(Number(microseconds) / 1e6)}`

/** Returns the `journalctl` argument that starts this many seconds ago. */
export const buildJournalctlSinceFlag = (seconds: number): string => `--since=-${Math.ceil(seconds)}s`

/**
 * Reads a unit's entries, starting at the `journalctl` argument `from`.
 * @throws NodeError
 */
export async function readNodeJournal(host: Host, unit: string, from: string): Promise<SystemdJournalBatch> {
  const options = { args: [unit, from, String(maxJournalEntriesPerRead)], timeoutMs: readTimeoutMs, maxBytes }
  const read = await runScriptOrThrow(host, 'reading the journal', readJournalScript, { as: 'root', ...options })
  const [clock = '', ...lines] = read.trimEnd().split('\n', maxJournalEntriesPerRead + 1)
  const found = lines.filter(line => line.startsWith('{')).map(line => entrySchema.parse(JSON.parse(line)))
  const last = found.at(-1)
  return {
    entries: found.map(({ __REALTIME_TIMESTAMP: time, MESSAGE: text }) => ({ time, text })),
    upTo: timestampSchema.parse(clock),
    next: last ? `${afterCursorFlag}${last.__CURSOR}` : from.startsWith(afterCursorFlag) ? from : sinceClock(clock),
    cut: found.length === maxJournalEntriesPerRead && !from.startsWith(afterCursorFlag),
  }
}

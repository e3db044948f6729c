// Encodes and decodes the records of a journal: one JSON line each, with a checksum.
import { createHash } from 'node:crypto'
import { DcosctlError } from '../base/errors.ts'
import { type RunEvent, runEvent } from './events.ts'

const version = 1

export interface JournalRecord {
  readonly seq: number
  /** ISO 8601 in UTC. */
  readonly at: string
  readonly event: RunEvent
}

/** `readable` are the records before the damage. */
export class DamagedJournal extends DcosctlError {
  readonly readable: readonly JournalRecord[]

  constructor(where: string, line: number, what: string, readable: readonly JournalRecord[]) {
    super('PAUSED_DOUBT', {
      what: `${where} is damaged at line ${line}: ${what}. The ${readable.length} records before it are intact.`,
      state: 'The journal was not changed. What the run did after that line is not recorded.',
      next: [
        "start again what the run had stopped, and end it:  dcosctl run abandon --reason '…'",
        'then start a new run: it skips what is already done',
      ],
    })
    this.readable = readable
  }
}

/** The journal was written by a later version of dcosctl. */
export class UnknownJournalFormat extends DcosctlError {
  constructor(where: string, what: string) {
    super('REFUSED', {
      what: `${where} ${what}.`,
      state: 'Nothing was changed.',
      next: ['continue with the version of dcosctl that wrote it'],
    })
  }
}

/** Returns the record as a JSON line. Its `sum` field is the SHA-256 of the line without that field. */
export function encodeRecord(record: JournalRecord): string {
  const body = JSON.stringify({ v: version, seq: record.seq, at: record.at, event: record.event })
  return `${body.slice(0, -1)},"sum":"${sumOf(body)}"}\n`
}

/** `wholeBytes` is the length of the complete lines. An incomplete last line may follow them. */
export interface ReadJournal {
  readonly records: readonly JournalRecord[]
  readonly wholeBytes: number
}

/** `where` names the journal in errors. Throws `DamagedJournal` or `UnknownJournalFormat`. */
export function decodeJournal(bytes: Uint8Array, where: string): ReadJournal {
  const records: JournalRecord[] = []
  let at = 0
  for (;;) {
    const end = bytes.indexOf(newline, at)
    if (end === -1) return { records, wholeBytes: at }
    const line = new TextDecoder().decode(bytes.subarray(at, end))
    if (line.includes(unwritten) && bytes.indexOf(newline, end + 1) === -1) return { records, wholeBytes: at }
    records.push(decodeRecord(line, records, where))
    at = end + 1
  }
}

const newline = 0x0a
/**
 * After a power cut, a block that was never written reads as zeros. Disk sectors have at least 512
 * bytes.
 */
const unwritten = '\0'.repeat(512)
const summed = /^(.*),"sum":"([0-9a-f]{64})"\}$/s

function decodeRecord(line: string, before: readonly JournalRecord[], where: string): JournalRecord {
  const seq = before.length + 1
  const damaged = (what: string): DamagedJournal => new DamagedJournal(where, seq, what, before)

  const [, rest, sum] = summed.exec(line) ?? []
  const intact = rest !== undefined && sum === sumOf(`${rest}}`)
  const record = parsed(line)
  if (record && 'v' in record && record.v !== version && (intact || seq === 1))
    throw new UnknownJournalFormat(
      where,
      `is written in format ${String(record.v)} (line ${seq}); this dcosctl reads format ${version}`,
    )
  if (!record || !intact) throw damaged('its checksum does not fit')
  if (!('seq' in record) || record.seq !== seq) throw damaged(`record ${seq} is missing`)
  if (!('at' in record) || typeof record.at !== 'string') throw damaged('it has no time')

  const event = runEvent.safeParse('event' in record ? record.event : undefined)
  if (!event.success)
    throw new UnknownJournalFormat(
      where,
      `holds an event this dcosctl does not know (line ${seq}: ${event.error.message})`,
    )
  if ((seq === 1) !== (event.data.event === 'run-started')) throw damaged('run-started stands first and only there')
  return { seq, at: record.at, event: event.data }
}

function parsed(line: string): object | undefined {
  try {
    const value: unknown = JSON.parse(line)
    return typeof value === 'object' && value !== null ? value : undefined
  } catch {
    return undefined
  }
}

function sumOf(body: string): string {
  return createHash('sha256').update(body).digest('hex')
}

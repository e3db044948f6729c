// Encodes and decodes the records of a journal: one JSON line each, with a checksum.

import { createHash } from 'node:crypto'
import { DcosctlError } from '../base/errors.ts'
import { isSuggestion, suggest, toSuggestionValue } from '../base/text/suggestion.ts'
import { type JournaledEvent, mapSuggestions, type RunEvent, runEventSchema } from './events.ts'
import { migrateEvent, migrateJournal } from './migrate-journal.ts'

const version = 1

export interface JournalRecord {
  readonly seq: number
  /** ISO 8601 in UTC. */
  readonly at: string
  readonly event: RunEvent
}

export const listDisplayedEvents = (records: readonly JournalRecord[]): readonly JournaledEvent[] =>
  records.flatMap(({ at, event }) => (event.event === 'remembered' ? [] : { ...event, at }))

/** A journal has a damaged line. `intactRecords` holds the records before the damage. */
export class DamagedJournalError extends DcosctlError {
  readonly intactRecords: readonly JournalRecord[]

  constructor(journalPath: string, lineNumber: number, damageReason: string, intactRecords: readonly JournalRecord[]) {
    super('PAUSED_DOUBT', {
      what: `${journalPath} is damaged at line ${lineNumber}: ${damageReason}. The ${intactRecords.length} records before it are intact.`,
      state: 'The journal was not changed. What the run did after that line is not recorded.',
      next: [
        suggest`start again what the run had stopped, and end it:  dcosctl run abandon --reason '…'`,
        'then start a new run: it skips what is already done',
      ],
    })
    this.intactRecords = intactRecords
  }
}

/** The journal was written by a later version of dcosctl. */
export class UnknownJournalFormatError extends DcosctlError {
  constructor(journalPath: string, formatProblemText: string) {
    super('REFUSED', {
      what: `${journalPath} ${formatProblemText}.`,
      state: 'Nothing was changed.',
      next: ['continue with the version of dcosctl that wrote it'],
    })
  }
}

/** Returns the record as a JSON line. Its `sum` field is the SHA-256 of the line without that field. */
export function encodeJournalRecord(record: JournalRecord): string {
  const event = mapSuggestions(record.event, each => (isSuggestion(each) ? toSuggestionValue(each) : each))
  const jsonWithoutChecksum = JSON.stringify({ v: version, seq: record.seq, at: record.at, event })
  return `${jsonWithoutChecksum.slice(0, -1)},"sum":"${sha256Hex(jsonWithoutChecksum)}"}\n`
}

/**
 * The records of a journal. `wholeBytes` is the length of the complete lines; an incomplete last line may follow them.
 */
export interface DecodedJournal {
  readonly records: readonly JournalRecord[]
  readonly wholeBytes: number
}

/**
 * Parses a journal's bytes into records. `journalPath` names the journal in errors. Throws `DamagedJournalError` or
 * `UnknownJournalFormatError`.
 */
export function decodeJournal(bytes: Uint8Array, journalPath: string): DecodedJournal {
  const records: JournalRecord[] = []
  const storedEvents: unknown[] = []
  let lineStart = 0
  for (;;) {
    const end = bytes.indexOf(newline, lineStart)
    if (end === -1) break
    const line = new TextDecoder().decode(bytes.subarray(lineStart, end))
    if (line.includes(zeroedSector) && bytes.indexOf(newline, end + 1) === -1) break
    const { record, storedEvent } = decodeRecord(line, records, journalPath)
    records.push(record)
    storedEvents.push(storedEvent)
    lineStart = end + 1
  }
  return { records: migrateJournal(records, storedEvents), wholeBytes: lineStart }
}

const newline = 0x0a
/**
 * After a power cut, a block that was never written reads as zeros. Disk sectors have at least 512
 * bytes.
 */
const zeroedSector = '\0'.repeat(512)
const checksumPattern = /^(.*),"sum":"([0-9a-f]{64})"\}$/s

function decodeRecord(
  recordLine: string,
  priorRecords: readonly JournalRecord[],
  journalPath: string,
): { readonly record: JournalRecord; readonly storedEvent: unknown } {
  const seq = priorRecords.length + 1
  const damageError = (damageReason: string): DamagedJournalError =>
    new DamagedJournalError(journalPath, seq, damageReason, priorRecords)

  const [, jsonBeforeSum, storedChecksum] = checksumPattern.exec(recordLine) ?? []
  const isChecksumValid = jsonBeforeSum !== undefined && storedChecksum === sha256Hex(`${jsonBeforeSum}}`)
  const record = tryParseObject(recordLine)
  if (record && 'v' in record && record.v !== version && (isChecksumValid || seq === 1))
    throw new UnknownJournalFormatError(
      journalPath,
      `is written in format ${String(record.v)} (line ${seq}); this dcosctl reads format ${version}`,
    )
  if (!record || !isChecksumValid) throw damageError('its checksum does not fit')
  if (!('seq' in record) || record.seq !== seq) throw damageError(`record ${seq} is missing`)
  if (!('at' in record) || typeof record.at !== 'string') throw damageError('it has no time')

  const storedEvent = 'event' in record ? record.event : undefined
  const event = runEventSchema.safeParse(migrateEvent(storedEvent))
  if (!event.success)
    throw new UnknownJournalFormatError(
      journalPath,
      `holds an event this dcosctl does not know (line ${seq}: ${event.error.message})`,
    )
  if ((seq === 1) !== (event.data.event === 'run-started')) throw damageError('run-started stands first and only there')
  return { record: { seq, at: record.at, event: event.data }, storedEvent }
}

function tryParseObject(jsonLine: string): object | undefined {
  try {
    const parsedJson: unknown = JSON.parse(jsonLine)
    return typeof parsedJson === 'object' && parsedJson !== null ? parsedJson : undefined
  } catch {
    return undefined
  }
}

function sha256Hex(textToHash: string): string {
  return createHash('sha256').update(textToHash).digest('hex')
}

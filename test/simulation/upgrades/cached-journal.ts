// Decodes a journal only when it has grown: most commands read all of them, which would take a third of the time.
import { type DecodedJournal, decodeJournal as decode } from '../../../src/engine/journal.ts'

export {
  DamagedJournalError,
  encodeJournalRecord,
} from '../../../src/engine/journal.ts'

/** By path. */
export const decodedJournals = new Map<string, DecodedJournal>()

export function decodeJournal(bytes: Uint8Array, path: string): DecodedJournal {
  const known = decodedJournals.get(path)
  const journal = known?.wholeBytes === bytes.length ? known : decode(bytes, path)
  decodedJournals.set(path, journal)
  return journal
}

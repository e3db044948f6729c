// Decodes a journal only when it has grown: most commands read all of them, which would take a third of the time.
import { decodeJournal as decode, type ReadJournal } from '../../../src/engine/journal.ts'

export { DamagedJournal, encodeRecord } from '../../../src/engine/journal.ts'

/** By path. */
export const decodedJournals = new Map<string, ReadJournal>()

export function decodeJournal(bytes: Uint8Array, path: string): ReadJournal {
  const known = decodedJournals.get(path)
  const journal = known?.wholeBytes === bytes.length ? known : decode(bytes, path)
  decodedJournals.set(path, journal)
  return journal
}

// Ends the journal of a run whose lock was released elsewhere, so that nobody is told to resume it.
import { formatUserAtHost, whoami } from '../cli/whoami.ts'
import { isProcessAlive } from '../cluster/lock/process-alive.ts'
import { openJournal } from '../engine/journal-file.ts'
import type { RunState } from '../engine/state.ts'
import { systemClock } from '../engine/system-clock.ts'

/**
 * Records in a run's journal that it was abandoned. Returns false, and writes nothing, if a process of this host may
 * still be writing to the journal.
 */
export async function markJournalAbandoned(
  folder: string,
  { drivers, status }: RunState,
  reason: string,
): Promise<boolean> {
  const last = drivers.at(-1)
  if (status.is === 'running' && last?.host === whoami().host && isProcessAlive(last.pid)) return false
  const journal = await openJournal(folder, systemClock)
  await journal.append([{ event: 'run-abandoned', by: formatUserAtHost(), reason }]).finally(() => journal.close())
  return true
}

// Ends the journal of a run whose lock was released elsewhere, so that nobody is told to resume it.
import { whoami, whoDecides } from '../cli/whoami.ts'
import { processAlive } from '../cluster/lock/process-alive.ts'
import { openJournal } from '../engine/journal-file.ts'
import type { RunState } from '../engine/state.ts'
import { systemClock } from '../engine/system-clock.ts'

/** Returns false, and writes nothing, if a process of this host may still be writing to it. */
export async function closeJournal(folder: string, { drivers, status }: RunState, reason: string): Promise<boolean> {
  const last = drivers.at(-1)
  if (status.is === 'running' && last?.host === whoami().host && processAlive(last.pid)) return false
  const journal = await openJournal(folder, systemClock)
  await journal.append([{ event: 'run-abandoned', by: whoDecides(), reason }]).finally(() => journal.close())
  return true
}

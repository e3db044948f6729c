// Deletes the journals of old backups, which nothing reads again, so that a schedule does not slow every command down.

import { rm } from 'node:fs/promises'
import type { ListedRun } from '../../engine/runs.ts'
import type { RunState } from '../../engine/state.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import { lossRiskName } from '../../store/loss.ts'

/** Goes by a number instead of an age, so that neither a wrong clock nor a frequent schedule matters. */
const keptBackupRunCount = 100

/** Reports, rollbacks and estimates need the other runs. Who has accepted a loss stays on record. */
const mayExpire = ({ plan, status }: RunState): boolean =>
  getRunbookTraits(plan).isBackup === true &&
  status.is === 'finished' &&
  !plan.accepted.some(({ what }) => what === lossRiskName)

/** @param runs oldest first */
export async function expireBackupRuns(runs: readonly ListedRun[]): Promise<void> {
  const finishedBackups = runs.filter(run => 'state' in run && mayExpire(run.state))
  for (const { folder } of finishedBackups.slice(0, -keptBackupRunCount))
    await rm(folder, { recursive: true, force: true })
}

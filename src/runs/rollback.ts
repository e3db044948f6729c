// Finds the upgrade that `run rollback` means, and ends it.
import { usageError } from '../base/errors.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { getRunsFolder, listRuns } from '../engine/runs.ts'
import { type LoadedRun, loadRun } from './find-run.ts'
import { assertJournalIsPrivate } from './journal-owner.ts'
import { abandonRun } from './resume.ts'

/**
 * Loads the named run, or else the latest upgrade.
 * @throws DcosctlError USAGE if there is none; REFUSED if others could have written its journal
 */
export async function loadUpgradeToRollBack({ file }: ClusterContext, named: string | undefined): Promise<LoadedRun> {
  const { name } = file.cluster
  const runs = named === undefined ? await listRuns(getRunsFolder(process.env, name)) : []
  // Names sort only by the second.
  const upgrades = runs.filter(run => 'state' in run).filter(({ state }) => state.plan.runbook === 'upgrade-ensemble')
  const run = named ?? upgrades.toSorted((a, b) => a.startedAt.localeCompare(b.startedAt)).at(-1)?.run
  if (run === undefined)
    throw usageError(`There is no upgrade of ${name} on this host.`, 'see all runs:  dcosctl run list')
  const loaded = await loadRun(name, run)
  await assertJournalIsPrivate(loaded.folder)
  return loaded
}

/** A paused or interrupted upgrade holds the lock that its rollback needs. */
export async function endUpgradeForRollback(ctx: ClusterContext, { run, state }: LoadedRun): Promise<void> {
  if (state.status.is === 'paused' || state.status.is === 'running')
    await abandonRun(ctx, run, 'it is rolled back', { quiet: true })
}

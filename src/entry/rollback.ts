// Runs `dcosctl run rollback`: finds the run that it means, plans the way back, and ends that run.

import { otherReleaseRisk, outageRisk } from '../../runbooks/member-by-member.ts'
import { DcosctlError, usageError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { assertClusterHasFeature } from '../cluster/config/cluster-kinds.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { getRunsFolder, listRuns } from '../engine/runs.ts'
import { addNextReleaseWarnings } from '../operations/members/next-release/plan-notes.ts'
import { planEnsembleRollback } from '../operations/members/plan-rollback.ts'
import { type ApplicationFlags, toApplicationChoices } from '../operations/restore/applications/options.ts'
import { type RestoreFlags, toAcceptances } from '../operations/restore/plan-restore.ts'
import { planUndoOfRestore } from '../operations/restore/zookeeper/plan-undo.ts'
import { getRunbookTraits } from '../plan/runbooks.ts'
import { type LoadedRun, loadRun } from '../runs/find-run.ts'
import { cleanUpOrStop } from '../runs/interruption.ts'
import { assertJournalIsPrivate } from '../runs/journal-owner.ts'
import { type PlanCommandFlags, type RunCommand, showOrRunPlan } from '../runs/plan-and-run.ts'
import { planOrRefuseOnce } from '../runs/refuse-once.ts'
import { abandonRun } from '../runs/resume.ts'

type RollbackFlags = PlanCommandFlags & ApplicationFlags & Pick<RestoreFlags, 'accept' | 'reason'>

export const runRollback = (
  command: RunCommand,
  run: string | undefined,
  flags: RollbackFlags,
): ReturnType<typeof rollBack> => withCluster(flags, ctx => rollBack(command, ctx, run, flags))

export async function rollBack(
  command: RunCommand,
  ctx: ClusterContext,
  runName: string | undefined,
  flags: RollbackFlags,
): ReturnType<typeof showOrRunPlan> {
  const assertEnsemble = () =>
    assertClusterHasFeature(ctx.file, 'member-hosts', 'Unless you name a restore of all of ZooKeeper, run rollback')
  if (runName === undefined) assertEnsemble()
  const run = await loadUpgradeToRollBack(ctx, runName)
  const isRestore = getRunbookTraits(run.state.plan).keepsZookeeperData
  if (!isRestore) assertEnsemble()
  const forApplications = toApplicationChoices(flags)
  const acceptsRiskOfRestore = flags.accept?.some(risk => risk !== outageRisk && risk !== otherReleaseRisk)
  if (!isRestore && (acceptsRiskOfRestore || Object.keys(forApplications).length > 0))
    throw usageError(
      '--exact, --keep-volumes, the flags for Kafka, and every --accept but outage and other-release are only for undoing a restore.',
    )
  const plan = isRestore
    ? await planOrRefuseOnce(ctx.file.cluster.name, flags, request =>
        planUndoOfRestore(ctx, run, {
          forApplications,
          acceptedRisks: toAcceptances(request),
        }),
      ).then(undoPlan => addNextReleaseWarnings(ctx, undoPlan))
    : await planEnsembleRollback(ctx, run.state)
  return showOrRunPlan(command, ctx, plan, { ...flags, endsRun: run.run }, () => endUpgradeForRollback(ctx, run))
}

/**
 * Loads the named run, or else the latest upgrade.
 * @throws DcosctlError USAGE if there is none; REFUSED if others could have written its journal
 */
async function loadUpgradeToRollBack({ file }: ClusterContext, runName: string | undefined): Promise<LoadedRun> {
  const { name: clusterName } = file.cluster
  const runs = runName === undefined ? await listRuns(getRunsFolder(process.env, clusterName)) : []
  // Names sort only by the second.
  const upgradeRuns = runs.filter(run => 'state' in run).filter(({ state }) => getRunbookTraits(state.plan).hasRollback)
  const upgradeRunName = runName ?? upgradeRuns.toSorted((a, b) => a.startedAt.localeCompare(b.startedAt)).at(-1)?.run
  if (upgradeRunName === undefined)
    throw usageError(
      `There is no upgrade of ${clusterName} on this host.`,
      suggest`to undo a restore or a change of settings, name its run; see them:  dcosctl run list`,
    )
  const loadedRun = await loadRun(clusterName, upgradeRunName)
  await assertJournalIsPrivate(loadedRun.folder)
  return loadedRun
}

/**
 * Abandons an unfinished run, which holds the lock that its rollback needs.
 * @throws DcosctlError REFUSED if it was resumed after `oldState` was read; INTERRUPTED
 */
export async function endUpgradeForRollback(ctx: ClusterContext, { run, state: oldState }: LoadedRun): Promise<void> {
  if (oldState.status.is !== 'paused' && oldState.status.is !== 'running') return
  await cleanUpOrStop(() => abandonRun(ctx, run, 'it is rolled back', { quiet: true }))
  const { state: endState } = await loadRun(ctx.file.cluster.name, run)
  if ([...endState.steps].every(([id, { is }]) => is === 'not-started' || oldState.steps.get(id)?.is !== 'not-started'))
    return
  throw new DcosctlError('REFUSED', {
    what: `Run ${run} has gone on since the plan of its rollback was made.`,
    state: 'It is abandoned now. No member was rolled back.',
    next: [suggest`make a new plan:  dcosctl run rollback ${run}`],
  })
}

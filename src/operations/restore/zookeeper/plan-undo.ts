// Plans the way back from a restore of all of ZooKeeper: another such restore, from the data that the first has kept.

import { largestZnodeToManifestField } from '../../../backup/objects/zookeeper-znodes.ts'
import { errorMessage, refusedError } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { isAwaitingReregistration } from '../../../clients/mesos/agents.ts'
import { ScriptFailedError } from '../../../clients/ssh/errors.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { getMasterOrMemberNoun, listZookeeperVoters } from '../../../cluster/context/kind.ts'
import { fetchAgents } from '../../../cluster/discovery/mesos/mesos-leader.ts'
import { NoFirstFileError } from '../../../cluster/discovery/zookeeper/zookeeper-copy.ts'
import type { RunState } from '../../../engine/state.ts'
import type { ZookeeperImageAction } from '../../../plan/actions.ts'
import { type DcosPlan, parsePlan } from '../../../plan/dcos-plan.ts'
import { changeNote, type Note, warningNote } from '../../../plan/notes.ts'
import { incompleteCopyRisk, riskNote } from '../../../plan/risks.ts'
import { listActions, listChecks } from '../../../plan/types.ts'
import type { VolumeGuard } from '../../../plan/volumes.ts'
import type { RestoreOptions } from '../options.ts'
import { listDeactivatedForVolumes } from '../outcome.ts'
import { readSwapStates } from '../swap/masters.ts'
import { getMastersDcosVersion } from '../versions.ts'
import { describeWayBack, withBackupFirst } from '../way-back.ts'
import { chooseAmongCopies } from './choose-kept-copy.ts'
import { buildKeptTree, DamagedCopyError, type KeptCopy, readKeptCopy } from './kept-data.ts'
import { planRestoreOfTree } from './plan-zookeeper.ts'
import { isZookeeperImageAction } from './stage-zookeeper-data.ts'
import { getRestoreStrategyForClusterKind } from './strategy.ts'

const restoreFromBackup = suggest`restore a backup from before that run; see them:  dcosctl backup list`

/** @throws DcosctlError REFUSED */
export async function planUndoOfRestore(
  ctx: ClusterContext,
  { state: runState, startedAt }: { readonly state: RunState; readonly startedAt: string },
  options: Pick<RestoreOptions, 'acceptedRisks' | 'forApplications'>,
): Promise<DcosPlan> {
  const { run } = runState
  const plan = parsePlan(runState.plan)
  const image = listActions(plan).find(isZookeeperImageAction)
  if (!image || plan.cluster.id !== ctx.file.cluster.id)
    throw refusedError(`Run ${run} is not a restore of this cluster.`, suggest`see all runs:  dcosctl run list`)
  await refuseChangedCluster(ctx, run, plan, image)
  await refuseUnsettledSwap(ctx, runState)
  const { copy, notes } = await chooseKeptCopy(ctx, runState, image)
  const { node, files, zxid, sha256 } = copy
  try {
    const target = await getRestoreStrategyForClusterKind(ctx).createTarget(ctx, {
      largestZnode: largestZnodeToManifestField(copy.largestZnode),
      hadContainers: image.marks !== 'none',
    })
    const source = {
      action: { type: 'stage-kept-zookeeper', source: { run, node, sha256 } } as const,
      point: { zxid, time: undefined },
      takenAt: startedAt,
      deactivated: await findStillDeactivated(ctx, runState),
      readState: () => buildKeptTree(copy),
    }
    const isOpen = runState.status.is === 'paused' || runState.status.is === 'running'
    const impactNotes = [
      ...notes,
      ...(isOpen ? [changeNote(`Run ${run} is abandoned first.`)] : []),
      ...target.impactNotes,
    ]
    const undo = await planRestoreOfTree(ctx, { ...target, impactNotes }, source, { ...options, accepted: [] })
    const { forApplications, acceptedRisks: accepted = [] } = options
    return await withBackupFirst(ctx, undo, { keepVolumes: forApplications?.keepVolumes, accepted })
  } catch (error) {
    files.close?.()
    throw error
  }
}

/** An agent that was drained or removed since stays as it is. Without a leader, nobody can have done that. */
async function findStillDeactivated(ctx: ClusterContext, runState: RunState): Promise<VolumeGuard['deactivate']> {
  const deactivated = listDeactivatedForVolumes(runState)
  const listed = deactivated.length === 0 ? undefined : await fetchAgents(ctx).catch(() => undefined)
  return deactivated.filter(
    ({ id }) =>
      listed?.agents.some(
        agent => agent.id === id && agent.state === 'deactivated' && !isAwaitingReregistration(agent),
      ) ?? true,
  )
}

async function refuseChangedCluster(
  ctx: ClusterContext,
  run: string,
  plan: DcosPlan,
  { masters }: ZookeeperImageAction,
): Promise<void> {
  const [then, now] = [masters, listMasterNames(ctx)].map(names => formatFullList(names.toSorted()))
  if (then !== now)
    throw refusedError(
      `The ${getMasterOrMemberNoun(ctx)}s have changed since run ${run}: they were ${then}, and are ${now}.`,
      restoreFromBackup,
    )
  const oldVersion = listChecks(plan).find(check => check.type === 'ready-for-swap')?.version
  const version = oldVersion && (await getMastersDcosVersion(ctx))
  if (version !== oldVersion)
    throw refusedError(
      `Run ${run} has kept the data of DC/OS ${oldVersion}, and the masters run ${version} now.`,
      suggest`apps, jobs and single paths can come from a backup:  dcosctl restore --help`,
    )
}

/** Asks the servers, since they may have gone on after the journal's last line. */
async function refuseUnsettledSwap(ctx: ClusterContext, { run, status }: RunState): Promise<void> {
  if (status.is === 'finished') return
  const swapStates = await readSwapStates(ctx, listMasterNames(ctx), 'zookeeper', run)
  if (swapStates.some(({ hasGuardUnit }) => hasGuardUnit))
    throw refusedError(
      `Run ${run} has not settled yet whether the old or the restored data is used.`,
      status.is === 'abandoned'
        ? restoreFromBackup
        : suggest`let it settle that and end, then try again:  dcosctl run abandon --reason '…'`,
    )
  if (!swapStates.some(({ hasCommitMark }) => hasCommitMark))
    throw refusedError(
      `Run ${run} has not replaced the data, so there is nothing to undo.`,
      ...(status.is === 'abandoned' ? [] : [suggest`to end it:  dcosctl run abandon --reason '…'`]),
    )
}

async function chooseKeptCopy(
  ctx: ClusterContext,
  runState: RunState,
  { masters, marks, incomplete }: ZookeeperImageAction,
): Promise<{ readonly copy: KeptCopy; readonly notes: readonly Note[] }> {
  const { run } = runState
  const results = await Promise.allSettled(masters.map(node => readKeptCopy(ctx, { run, node }, marks)))
  const intact = results.flatMap(result => (result.status === 'fulfilled' ? [result.value] : []))
  const failures = results.flatMap((result, index) =>
    result.status === 'rejected' ? [{ node: masters[index], error: result.reason as unknown }] : [],
  )

  const voters = listZookeeperVoters(ctx).map(({ name }) => name)
  const choice = chooseAmongCopies(intact, { voters, knownIncomplete: incomplete?.members ?? [] })
  for (const other of intact) if (other !== choice?.copy) other.files.close?.()

  // A copy that could not be fetched may be the newest.
  const unread = failures.find(({ error }) => !isMissing(error) && !(error instanceof DamagedCopyError))
  if (unread) {
    choice?.copy.files.close?.()
    throw unread.error
  }

  const faults = failures.map(({ node, error }) => `${node}: ${describeFault(error)}`)
  const savedTree = incomplete?.isAll ? describeWayBack(runState) : []
  const otherWays = savedTree.length > 0 ? savedTree : [restoreFromBackup]
  if (!choice)
    throw refusedError([`No intact copy is left of the data that run ${run} has replaced.`, ...faults], ...otherWays)

  const { copy } = choice
  const incompleteCopyNote = riskNote({
    name: incompleteCopyRisk,
    description: `No complete copy is left. That on ${copy.node} looks as if a log were deleted, so what that held will be missing.`,
    extent: 'unknown',
    ways: otherWays,
  })
  return {
    copy,
    notes: [
      changeNote(`This is the data that ${copy.node} had when run ${run} stopped it.`),
      ...(choice.isIncomplete || incomplete?.isAll ? [incompleteCopyNote] : []),
      ...choice.notes,
      ...faults.map(fault =>
        warningNote(`A copy that may have had later writes can't be used. ${fault}.`, 'an unusable copy'),
      ),
    ],
  }
}

/** With this code, hot-copy.sh says that the files are not there. */
const isMissing = (error: unknown): boolean =>
  error instanceof NoFirstFileError || (error instanceof ScriptFailedError && error.exit === 3)

const describeFault = (error: unknown): string =>
  isMissing(error) ? 'its files are gone, or some of them' : errorMessage(error)

// Finds out what to copy from each kind of cluster while ZooKeeper has a quorum.

import {
  buildConnectionStringBackupPlan,
  buildEnsembleBackupPlan,
  buildOnlineBackupPlan,
  type OnlineBackupOptions,
  planBackupObjects,
  planZookeeperBackupObject,
} from '../../../runbooks/backup.ts'
import { refusedError } from '../../base/errors.ts'
import { pollUntil } from '../../base/poll.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { getChroot } from '../../cluster/config/connect.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { discoverCluster } from '../../cluster/discovery/discover.ts'
import {
  catchTransientOutage,
  discoverDespiteMissingLeaders,
  excludeUnavailableMasters,
  type WaitingCallback,
} from '../../cluster/discovery/discover-in-outage.ts'
import { isTransientOutage, NoLeaderError } from '../../cluster/discovery/outage.ts'
import { compareMemberZnodeCounts } from '../../cluster/discovery/zookeeper/compare-members.ts'
import { discoverEnsembleFacts } from '../../cluster/discovery/zookeeper/ensemble.ts'
import { listTopLevelZnodes, missingChrootSuggestion } from '../../cluster/discovery/zookeeper/top-znodes.ts'
import { withBatchClient } from '../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import type { PlannedBackupObject } from '../../plan/actions/backup.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { selectByClusterKind } from '../../plan/facts/cluster-kind.ts'
import type { EnsembleBackupSources, MasterFacts, UnavailableMaster } from '../../plan/facts/facts.ts'
import type { MemberComparison } from '../../plan/facts/member-comparison.ts'
import type { GateTiming } from '../../plan/types.ts'

interface BackupStrategy {
  /** The method of a backup without `--way`. */
  readonly defaultMethod: OnlineBackupOptions['method']
  /** Plans a backup that stops nothing. `leaderWaitOptions` is for the wait for leaders other than ZooKeeper's. */
  planOnline(
    ctx: ClusterContext,
    planOptions: OnlineBackupOptions,
    leaderWaitOptions: { readonly timeoutSeconds: number; readonly onWaiting: WaitingCallback },
  ): Promise<DcosPlan>
  /** Returns the objects that show the present state, for a comparison with a backup. */
  listLiveObjects(ctx: ClusterContext): Promise<readonly PlannedBackupObject[]>
}

const getGateTiming = (ctx: ClusterContext): GateTiming => getGateTimeouts(ctx.file).cluster

const dcosBackups: BackupStrategy = {
  defaultMethod: 'files',
  async planOnline(ctx, planOptions, { timeoutSeconds: leaderWaitSeconds, onWaiting }) {
    // If the leader just went down, the next one has to recover first.
    const attemptPlan = () =>
      catchTransientOutage(
        planFromAvailableMasters(ctx, planOptions).catch((error: unknown) => {
          ctx.survey?.clear()
          return isTransientOutage(error) ? Promise.reject(error) : planWithoutLeaders(ctx, planOptions, error)
        }),
      )
    const polledPlanOrOutage = await pollUntil(
      leaderWaitSeconds,
      attemptPlan,
      planOrOutage => 'value' in planOrOutage,
      { onRetry: (_, secondsLeft) => onWaiting('a Mesos leader and a Marathon leader', secondsLeft) },
    )
    // A hung master can use up the whole wait in one attempt, so try once more: the next attempt skips it.
    const lastOutcome = 'value' in polledPlanOrOutage ? polledPlanOrOutage : await attemptPlan()
    return 'value' in lastOutcome ? lastOutcome.value : planWithoutLeaders(ctx, planOptions, lastOutcome.outageError)
  },
  listLiveObjects: async ctx => planBackupObjects(await discoverCluster(ctx), 'files'),
}

const ensembleBackups: BackupStrategy = {
  defaultMethod: 'files',
  async planOnline(ctx, planOptions) {
    const [sources, comparison] = await discoverAndCompare(ctx, () => discoverEnsembleFacts(ctx, planOptions.method))
    return buildEnsembleBackupPlan(sources, { ...planOptions, comparison }, getGateTiming(ctx))
  },
  async listLiveObjects(ctx) {
    const { from, orElse } = await discoverEnsembleFacts(ctx, 'files')
    // Open a session to force a log entry. An idle ensemble has logged nothing since its election, so no copy would
    // reach its zxid.
    await withBatchClient(ctx, async () => {}, { masters: [from] })
    return [planZookeeperBackupObject('files', { from, orElse })]
  },
}

const connectionStringBackups: BackupStrategy = {
  defaultMethod: 'api',
  async planOnline(ctx, planOptions) {
    const [backupSources, comparison] = await discoverAndCompare(ctx, () => discoverConnectedServers(ctx))
    return buildConnectionStringBackupPlan(backupSources, { ...planOptions, comparison }, getGateTiming(ctx))
  },
  async listLiveObjects(ctx) {
    const { from, orElse } = await discoverConnectedServers(ctx)
    return [planZookeeperBackupObject('api', { from, orElse })]
  },
}

/** @throws DcosctlError REFUSED if the chroot is missing; the errors of `discoverEnsembleFacts` */
async function discoverConnectedServers(ctx: ClusterContext): Promise<EnsembleBackupSources> {
  const backupSources = await discoverEnsembleFacts(ctx, 'api')
  const chroot = getChroot(ctx.file)
  if (chroot === '' || (await listTopLevelZnodes(ctx))) return backupSources
  throw refusedError(`${chroot}, the chroot of the connection string, does not exist.`, missingChrootSuggestion)
}

export const getBackupStrategyForClusterKind = ({ file }: ClusterContext): BackupStrategy =>
  selectByClusterKind(file, {
    dcos: dcosBackups,
    zookeeper: ensembleBackups,
    'connection-string': connectionStringBackups,
  })

/**
 * Plans an online backup from the masters that are available.
 * @throws NoLeaderError if no leader is among the reachable masters
 */
async function planFromAvailableMasters(ctx: ClusterContext, options: OnlineBackupOptions): Promise<DcosPlan> {
  const [{ ctx: servingCtx, unavailable }, comparison] = await discoverAndCompare(ctx, () =>
    excludeUnavailableMasters(ctx),
  )
  const checkSuggestion = suggest`find out more:  dcosctl check`
  try {
    const facts = await discoverCluster(servingCtx)
    if (!zookeeperMayLead(facts.masters, unavailable))
      throw new NoLeaderError('No ZooKeeper server leads.', checkSuggestion)
    return buildOnlineBackupPlan(facts, { ...options, unavailable, comparison }, getGateTiming(ctx))
  } catch (error) {
    if (!(error instanceof NoLeaderError) || unavailable.length === 0) throw error
    throw new NoLeaderError(
      `${unavailable.map(({ reason }) => reason).join('; ')}. Of the other masters: ${error.message}`,
      checkSuggestion,
      error.queryErrors,
    )
  }
}

/** Compares the members that are available. That asks them again, so if one has gone since the survey, it is repeated. */
async function discoverAndCompare<T extends { readonly unavailable: readonly UnavailableMaster[] }>(
  ctx: ClusterContext,
  discover: () => Promise<T>,
): Promise<readonly [T, MemberComparison]> {
  const found = await discover()
  const downNames = found.unavailable.flatMap(({ name, isInQuorum }) => (isInQuorum ? [] : name))
  const names = listMasterNames(ctx).filter(name => !downNames.includes(name))
  const comparison = await compareMemberZnodeCounts(ctx, names)
  if (comparison.liveMembers.length === names.length) return [found, comparison]
  ctx.survey?.clear()
  return [await discover(), comparison]
}

/** True if ZooKeeper may have a leader, possibly on an unreachable master. Followers are enough for a backup. */
const zookeeperMayLead = (masters: readonly MasterFacts[], downMasters: readonly UnavailableMaster[]): boolean =>
  masters.some(({ leads }) => leads.includes('zookeeper')) ||
  downMasters.some(({ isInQuorum, isReached }) => isInQuorum || !isReached)

/**
 * Plans a backup that lacks whatever fails, such as a service without a leader.
 * @throws `error` if ZooKeeper has no leader either; the error of a refused login or a wrong machine
 */
async function planWithoutLeaders(
  ctx: ClusterContext,
  options: OnlineBackupOptions,
  error: unknown,
): Promise<DcosPlan> {
  const [{ facts, unavailable }, comparison] = await discoverAndCompare(ctx, () => discoverDespiteMissingLeaders(ctx))
  if (!zookeeperMayLead(facts.masters, unavailable)) throw error
  return buildOnlineBackupPlan(facts, { ...options, unavailable, comparison }, getGateTiming(ctx))
}

// Explains failed checks that have no diagnosed cause: ZooKeeper broken on a single master, or strict security mode.
import { ignoreMissing } from '../../base/errors.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { suggestDiskOrClockFix } from '../../cluster/context/host-faults.ts'
import { detectStrictModeScript, strictModeUnsupportedMessage } from '../../cluster/dcos/strict-mode.ts'
import { queryNodesUntilOneAnswers } from '../../cluster/discovery/first-that-answers.ts'
import { fetchNodeStatus } from '../../cluster/discovery/nodes/node.ts'
import { provesServiceDown } from '../../cluster/discovery/outage.ts'
import { isWaitingForQuorum } from '../../cluster/discovery/zookeeper/zookeeper-members.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { findLockHolder } from '../../cluster/lock/lock-holder.ts'
import { findOnlyMemberOutOfQuorum } from '../../plan/facts/zookeeper-members.ts'
import type { NodeName } from '../../plan/types.ts'
import type { HealthCheckResult } from './health-check.ts'

/**
 * Suggests rebuilding ZooKeeper on the one master where it is down. Returns nothing if ZooKeeper runs, the other
 * servers can't supply the data, or the host itself is at fault.
 */
export async function suggestZookeeperRebuild(
  ctx: ClusterContext,
  checkResults: readonly HealthCheckResult[],
): Promise<readonly Suggestion[]> {
  const isFailedZookeeperCheck = ({ id: checkId, healthy: passed }: HealthCheckResult) =>
    !passed && (checkId === 'zookeeper-quorum' || checkId === 'all-serving')
  if (!checkResults.some(isFailedZookeeperCheck)) return []
  const serverModePromises = listMasterNames(ctx).map(async queriedMaster => {
    const serverState = await ignoreMissing(fetchZookeeperState(ctx, queriedMaster), provesServiceDown)
    return { name: queriedMaster, mode: serverState?.mode }
  })
  // Suggest nothing if a server can't be queried, because it may be healthy.
  const node = await Promise.all(serverModePromises).then(findOnlyMemberOutOfQuorum, () => undefined)
  const downMasterStatus = node !== undefined && (await fetchNodeStatus(ctx, node).catch(() => undefined))
  if (!downMasterStatus || (await isWaitingForQuorum(ctx, node)) || (await suggestDiskOrClockFix(ctx, node))) return []
  // Ignore errors reading the lock: the restore checks it again.
  const lockHolder = await findLockHolder(ctx).catch(() => undefined)
  return [formatRebuildSuggestion(node, lockHolder !== undefined)]
}

/**
 * Returns the suggestion to rebuild ZooKeeper on `nodeName`. A run that holds the lock must end first, because it may
 * have stopped the server.
 */
const formatRebuildSuggestion = (nodeName: NodeName, isLockHeldByRun: boolean): Suggestion =>
  suggest`if ZooKeeper on ${nodeName} reports damaged files, ${isLockHeldByRun ? 'finish or abandon the current run, then ' : ''}rebuild it:  dcosctl restore --only zookeeper --node ${nodeName}`

/**
 * Returns the explanation, or undefined if strict mode isn't the reason or no master answers (the checks report that).
 */
export async function explainStrictModeFailures(
  ctx: ClusterContext,
  checkResults: readonly HealthCheckResult[],
): Promise<string | undefined> {
  if (checkResults.every(({ healthy }) => healthy)) return undefined
  const isStrictMode = await queryNodesUntilOneAnswers(listMasterNames(ctx), async masterName => {
    const masterHost = await ctx.hosts.host(masterName)
    const scriptOptions = { purpose: 'checking for strict mode', runAs: 'root', timeoutMs: 10_000 } as const
    return (await masterHost.run(detectStrictModeScript, scriptOptions)).exit === 0
  }).catch(() => false)
  return isStrictMode ? strictModeUnsupportedMessage : undefined
}

// Finds the masters that a rebuilt ZooKeeper server can copy its data from, or explains why there are none.

import { refusedError } from '../../../base/errors.ts'
import { prefixSuggestion, type Suggestion, shell, suggest } from '../../../base/text/suggestion.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { buildZookeeperLogsCommand, getMasterOrMemberNoun, listZookeeperVoters } from '../../../cluster/context/kind.ts'
import { containsQuorum } from '../../../plan/facts/quorum.ts'
import { findQuorumProblemWithout, type ZookeeperMemberStatus } from '../../../plan/facts/zookeeper-members.ts'
import type { NodeName } from '../../../plan/types.ts'

/** The command to suggest when a cluster has no quorum. */
export const fullZookeeperRestoreCommand = shell`dcosctl restore latest --only zookeeper`

/** The `--accept` value that allows a rebuild while another member of a large ensemble is down too. */
export const unhealthyMasterAcceptFlagValue = 'unhealthy-master'

/**
 * Returns the other ZooKeeper members that are healthy, from which the rebuilt one copies its data.
 * @throws DcosctlError REFUSED if a rebuild is not safe
 */
export function findRebuildSources(
  ctx: Pick<ClusterContext, 'file' | 'setupAtLogin'>,
  node: NodeName,
  members: readonly ZookeeperMemberStatus[],
  isAccepted: boolean,
): readonly NodeName[] {
  const noun = getMasterOrMemberNoun(ctx)
  const voters = listZookeeperVoters(ctx)
  const seeLogs = suggest`see why it is down:  ${buildZookeeperLogsCommand(ctx)}`
  const reason = findQuorumProblemWithout(node, members)
  const others = members.filter(({ name }) => name !== node)
  const healthy = others.filter(({ stands }) => stands === 'leads' || stands === 'in-sync').map(({ name }) => name)
  if (reason === undefined) return healthy
  const isDown = members.some(({ name, stands }) => name === node && stands === 'out')
  if (!isDown) throw serverNeededError(node, others, reason, seeLogs)
  const hasLeader = others.some(({ stands }) => stands === 'leads')
  const serving = others.filter(({ stands }) => stands !== 'out').map(({ name }) => name)
  if (!hasLeader || !containsQuorum(voters, serving))
    throw refusedError(
      `ZooKeeper on ${node} can't be rebuilt, because the other ${noun}s have no quorum: ${reason}.`,
      prefixSuggestion(`start ZooKeeper on another ${noun} first; `, seeLogs),
      suggest`if its data is lost there, too, restore a backup on all ${noun}s:  ${fullZookeeperRestoreCommand}`,
    )
  if (serving.length > healthy.length)
    throw refusedError(`ZooKeeper on ${node} can't be rebuilt yet: ${reason}.`, 'wait until it has, then try again')
  if (isAccepted) return healthy
  throw refusedError(
    `ZooKeeper is unhealthy on another ${noun}, too: ${reason}.`,
    prefixSuggestion('start it there first; ', seeLogs),
    suggest`or rebuild ${node} all the same:  --accept ${unhealthyMasterAcceptFlagValue} --reason '…'`,
  )
}

/** Refuses to stop a working server while another one is down: the operator may have named the wrong one. */
function serverNeededError(
  node: NodeName,
  others: readonly ZookeeperMemberStatus[],
  reason: string,
  seeLogs: Suggestion,
) {
  const [down, ...more] = others.filter(({ stands }) => stands === 'out')
  return refusedError(
    `ZooKeeper on ${node} is needed now: ${reason}.`,
    down && more.length === 0
      ? suggest`did you mean this?  dcosctl restore --only zookeeper --node ${down.name}`
      : seeLogs,
  )
}

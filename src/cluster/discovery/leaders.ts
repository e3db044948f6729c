// Asks every master which services it leads.

import { OperationError } from '../../base/errors.ts'
import { getLeaderHost } from '../../clients/marathon/marathon.ts'
import type { MasterHealth } from '../../clients/mesos/master.ts'
import { isLeaderMode, type ZookeeperServerState } from '../../clients/zookeeper/session/four-letter.ts'
import type { ServiceWithLeader } from '../../plan/facts/facts.ts'
import type { NodeName } from '../../plan/types.ts'
import { type ClusterContext, listMasterNames } from '../context/cluster-context.ts'
import { queryNodesUntilOneAnswers } from './first-that-answers.ts'
import { fetchMarathonInfoFromNode } from './marathon/marathon.ts'
import { getMasterHealth } from './mesos/master-health.ts'
import { fetchZookeeperState } from './zookeeper/zookeeper-server.ts'

/**
 * Returns the services that each master leads.
 * @param repairedMaster it may be down, and then leads nothing
 * @throws if another master can't be asked: the order of masters depends on all of them
 */
export async function findLeadersByMaster(
  ctx: ClusterContext,
  repairedMaster?: NodeName,
): Promise<ReadonlyMap<NodeName, readonly ServiceWithLeader[]>> {
  const masterNames = listMasterNames(ctx)
  const marathonLeaderPromise = tryFetchMarathonLeaderAddress(ctx)
  const ledServicesPerMaster = await Promise.all(
    masterNames.map(async (masterName): Promise<readonly [NodeName, readonly ServiceWithLeader[]]> => {
      const mayFail = <T>(answer: Promise<T>) =>
        masterName === repairedMaster ? answer.catch(() => undefined) : answer
      const [zookeeperState, mesosHealth, marathonLeaderAddress] = await Promise.all([
        mayFail(fetchZookeeperState(ctx, masterName)),
        mayFail(getMasterHealth(ctx, masterName)),
        marathonLeaderPromise,
      ])
      const isMarathonLeader = marathonLeaderAddress === ctx.nodes.get(masterName)?.address
      return [masterName, listServicesLedByMaster(zookeeperState?.mode, mesosHealth?.state, isMarathonLeader)]
    }),
  )
  return new Map(ledServicesPerMaster)
}

/**
 * Returns the services that a master leads. An undefined argument means that the master could not be asked, and counts
 * as not leading.
 */
export function listServicesLedByMaster(
  zookeeperMode: ZookeeperServerState['mode'] | undefined,
  mesosLeadershipState: MasterHealth['state'] | undefined,
  isMarathonLeader: boolean,
): readonly ServiceWithLeader[] {
  const ledServices: ServiceWithLeader[] = []
  if (isLeaderMode(zookeeperMode)) ledServices.push('zookeeper')
  if (isMarathonLeader) ledServices.push('marathon')
  if (mesosLeadershipState === 'leading') ledServices.push('mesos')
  return ledServices
}

/**
 * Returns the leader's address from the first Marathon instance that knows it, or undefined if none does, as during a
 * restart.
 */
export const tryFetchMarathonLeaderAddress = (ctx: ClusterContext): Promise<string | undefined> =>
  fetchMarathonLeaderAddress(ctx).catch(() => undefined)

/**
 * Returns the leader's address from the first Marathon instance that knows it.
 * @throws Error if none does
 */
export const fetchMarathonLeaderAddress = (ctx: ClusterContext): Promise<string> =>
  queryNodesUntilOneAnswers(listMasterNames(ctx), async masterName => {
    const { leader } = await fetchMarathonInfoFromNode(ctx, masterName)
    const leaderAddress = getLeaderHost(leader)
    if (leaderAddress === undefined) throw new OperationError(`Marathon on ${masterName} knows no leader`)
    return leaderAddress
  })

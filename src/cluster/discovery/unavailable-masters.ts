// Finds masters that are down, so that a backup can do without them.

import { errorMessage } from '../../base/errors.ts'
import type { UnavailableMaster } from '../../plan/facts/unavailable-master.ts'
import type { NodeName } from '../../plan/types.ts'
import { type ClusterContext, listMasterNames } from '../context/cluster-context.ts'
import { getMasterHealth } from './master-health.ts'
import { fetchNodeStatus, maxNodeStatusAgeForPlanningMs } from './node.ts'
import { isConnectionFailure, isTransientOutage } from './outage.ts'
import { fetchZookeeperState } from './zookeeper-server.ts'

/**
 * Returns a context without the masters that are down, and the list of those masters.
 * @param needs `zookeeper` keeps masters on which only Mesos is down
 * @throws errors that are not an outage: a refused login, a changed host key, a host of another cluster
 */
export async function excludeUnavailableMasters(ctx: ClusterContext, needs: 'both' | 'zookeeper' = 'both') {
  const looked = await Promise.all(listMasterNames(ctx).map(async name => findMasterOutage(ctx, name, needs)))
  const unavailable = looked.filter(master => master !== undefined)
  const masters = ctx.file.masters.filter(({ name }) => !unavailable.some(other => other.name === name))
  return { ctx: { ...ctx, file: { ...ctx.file, masters } }, unavailable }
}

/** Returns why the master is unavailable, or undefined if it is healthy. */
async function findMasterOutage(
  ctx: ClusterContext,
  name: NodeName,
  needs: 'both' | 'zookeeper',
): Promise<UnavailableMaster | undefined> {
  const unreached = await describeOutage(fetchNodeStatus(ctx, name, maxNodeStatusAgeForPlanningMs))
  if (unreached) return { name, why: unreached, isReached: false, serves: false }
  const state = fetchZookeeperState(ctx, name)
  const [zookeeper, mesos, isCutOff] = await Promise.all([
    describeOutage(state),
    needs === 'both' ? describeOutage(getMasterHealth(ctx, name)) : undefined,
    state.then(() => false, isConnectionFailure),
  ])
  const why = [zookeeper, mesos].filter(each => each !== undefined).join('; ')
  return why === '' ? undefined : { name, why, isReached: !isCutOff, serves: zookeeper === undefined }
}

async function describeOutage(pending: Promise<unknown>): Promise<string | undefined> {
  try {
    await pending
    return undefined
  } catch (error) {
    if (isTransientOutage(error)) return errorMessage(error)
    throw error
  }
}

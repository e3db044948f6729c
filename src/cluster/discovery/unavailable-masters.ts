// Finds masters that are down, so that a backup can do without them.

import { because } from '../../base/errors.ts'
import type { UnavailableMaster } from '../../plan/facts/unavailable-master.ts'
import type { NodeName } from '../../plan/types.ts'
import { masterNames, type World } from '../context/world.ts'
import { healthOf } from './master-health.ts'
import { askNode, justLoggedInMs } from './node.ts'
import { isConnectionFailure, isOutage } from './outage.ts'
import { serverState } from './zookeeper-server.ts'

/**
 * Returns a context without the masters that are down, and the list of those masters.
 * @param needs `zookeeper` keeps masters on which only Mesos is down
 * @throws errors that are not an outage: a refused login, a changed host key, a host of another cluster
 */
export async function withoutUnavailableMasters(world: World, needs: 'both' | 'zookeeper' = 'both') {
  const looked = await Promise.all(masterNames(world).map(async name => outageOn(world, name, needs)))
  const unavailable = looked.filter(master => master !== undefined)
  const masters = world.file.masters.filter(({ name }) => !unavailable.some(other => other.name === name))
  return { world: { ...world, file: { ...world.file, masters } }, unavailable }
}

/** Returns why the master is unavailable, or undefined if it is healthy. */
async function outageOn(
  world: World,
  name: NodeName,
  needs: 'both' | 'zookeeper',
): Promise<UnavailableMaster | undefined> {
  const unreached = await outageOf(askNode(world, name, justLoggedInMs))
  if (unreached) return { name, why: unreached, isReached: false, serves: false }
  const state = serverState(world, name)
  const [zookeeper, mesos, isCutOff] = await Promise.all([
    outageOf(state),
    needs === 'both' ? outageOf(healthOf(world, name)) : undefined,
    state.then(() => false, isConnectionFailure),
  ])
  const why = [zookeeper, mesos].filter(each => each !== undefined).join('; ')
  return why === '' ? undefined : { name, why, isReached: !isCutOff, serves: zookeeper === undefined }
}

async function outageOf(asked: Promise<unknown>): Promise<string | undefined> {
  try {
    await asked
    return undefined
  } catch (error) {
    if (isOutage(error)) return because(error)
    throw error
  }
}

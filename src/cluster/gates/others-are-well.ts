// Checks that a master can go down: the others are healthy, agree, and remain a quorum.

import { majorityOf } from '../../plan/facts/zookeeper-members.ts'
import type { NodeName, Verdict } from '../../plan/types.ts'
import type { World } from '../context/world.ts'
import { restoreAllLogs } from '../discovery/lost-logs.ts'
import { objectToRunningSteps } from '../discovery/running-steps.ts'
import { allServing } from './all-serving.ts'
import type { Ask } from './checker.ts'
import { objectToDisagreement } from './members-agree.ts'
import { registrarRecovered } from './registrar-recovered.ts'
import { zookeeperQuorum } from './zookeeper-quorum.ts'

/**
 * Before the step's first attempt, this also checks the master that will go down, and fails if it is already unhealthy.
 * On a retry only the others count, since the retry may be what starts that master again.
 */
export const othersAreWell: Ask<'others-are-well'> = async ({ node, others }, world, signal, again = false) => {
  const wanted = 'all other masters healthy'
  const quorum = majorityOf(others.length + 1)
  if (others.length > 0 && others.length < quorum) {
    return {
      well: false,
      saw: `without ${node}, only ${others.length} of ${others.length + 1} masters are left`,
      wanted: `${quorum} masters, for a quorum`,
    }
  }
  const [ofOthers, steps] = await Promise.all([
    troublesOf(node, others, world, signal),
    objectToRunningSteps(world, others, 'fail'),
  ])
  // Report a running step first: it may stop its master at any moment, or be the reason why that master is unhealthy.
  if (steps && !steps.unknown) return steps
  const all = [node, ...others]
  const ofAll = again
    ? []
    : await Promise.all([
        allServing({ ask: 'all-serving', masters: all }, world, signal),
        zookeeperQuorum({ ask: 'zookeeper-quorum', masters: all }, world, signal),
      ])
  const wrong = [...ofAll.filter(({ well }) => !well), ...ofOthers]
  if (wrong.length === 0) {
    const objection = (await objectToDisagreement(world, node, others, 'restart')) ?? steps
    return objection ?? { well: true, saw: sayHealthy(others), wanted }
  }
  const saw = [...new Set(wrong.map(({ saw }) => saw))].join('; ')
  if (wrong.some(({ remedy }) => remedy === restoreAllLogs)) return { well: false, saw, wanted, remedy: restoreAllLogs }
  if (ofOthers.length > 0)
    return { well: false, saw, wanted, remedy: `${node} was not changed; fix the others first:  dcosctl check` }
  return {
    well: false,
    saw: `${node} itself is not healthy: ${saw}`,
    wanted: `${node} and all other masters healthy`,
    remedy: `${node} was not changed; see what is wrong with it:  dcosctl check`,
  }
}

const sayHealthy = (others: readonly NodeName[]): string =>
  others.length === 0
    ? 'there is no other master'
    : `${others.join(' and ')} ${others.length === 1 ? 'is' : 'are'} healthy`

/** Checks only the others. The node itself may be their leader, or be down. */
async function troublesOf(
  node: NodeName,
  others: readonly NodeName[],
  world: World,
  signal: AbortSignal,
): Promise<readonly Verdict[]> {
  if (others.length === 0) return []
  const verdicts = await Promise.all([
    zookeeperQuorum({ ask: 'zookeeper-quorum', masters: others, unreached: [node] }, world, signal),
    registrarRecovered({ ask: 'registrar-recovered', masters: others }, world, signal),
  ])
  return verdicts.filter(({ well }) => !well)
}

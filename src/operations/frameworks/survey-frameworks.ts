// Asks Mesos and ZooKeeper for all frameworks and what they left behind. Reads only.
import { frameworksOf } from '../../clients/mesos/frameworks.ts'
import { reservationsOf } from '../../clients/mesos/reservations.ts'
import { serviceOn, type World } from '../../cluster/context/world.ts'
import { healthOf } from '../../cluster/discovery/master-health.ts'
import { leadingMaster } from '../../cluster/discovery/mesos-leader.ts'
import { type Framework, leftBehind } from './left-behind.ts'
import { serviceZnodes, type ZnodesSeen } from './znodes.ts'

export interface FrameworksSeen {
  readonly frameworks: readonly Framework[]
  /** The number of agents that are not registered now, so their reservations are unknown. */
  readonly agentsAway: number
  readonly znodes: Pick<ZnodesSeen, 'unreadable' | 'upTo'>
}

/**
 * Returns all frameworks with their reservations and znodes.
 * @throws DcosctlError REFUSED if no Mesos master leads
 */
export async function surveyFrameworks(world: World): Promise<FrameworksSeen> {
  const leader = await leadingMaster(world)
  const mesos = serviceOn(world, leader, 'mesos')
  const [frameworks, reservations, { unreachable }, znodes] = await Promise.all([
    frameworksOf(mesos),
    reservationsOf(mesos),
    healthOf(world, leader),
    serviceZnodes(world),
  ])
  return {
    frameworks: leftBehind(frameworks, reservations, znodes.services),
    agentsAway: reservations.awaited + unreachable,
    znodes,
  }
}

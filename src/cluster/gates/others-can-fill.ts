// Checks that the other ZooKeeper servers have all data and can do without this one.

import { troubleWithout } from '../../plan/facts/zookeeper-members.ts'
import { zookeeperLogsOn } from '../context/kind.ts'
import { objectToRunningSteps } from '../discovery/running-steps.ts'
import { zookeeperMembers } from '../discovery/zookeeper-members.ts'
import type { Ask } from './checker.ts'
import { objectToDisagreement } from './members-agree.ts'

export const othersCanFill: Ask<'others-can-fill'> = async ({ node, others }, world) => {
  const wanted = `${others.join(' and ')} in sync`
  const [members, steps] = await Promise.all([
    zookeeperMembers(world, [...others, node]),
    objectToRunningSteps(world, others, 'pass'),
  ])
  if (steps) return steps
  const trouble = troubleWithout(node, members)
  if (trouble === undefined)
    return (await objectToDisagreement(world, node, others, 'rebuild')) ?? { well: true, saw: wanted, wanted }
  return { well: false, saw: trouble, wanted, remedy: `see why:  ${zookeeperLogsOn(world, ...others)}` }
}

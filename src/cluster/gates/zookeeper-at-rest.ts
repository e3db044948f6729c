// Checks that ZooKeeper has no quorum, and that a member's files are readable.
import { because } from '../../base/errors.ts'
import { hex } from '../../formats/zookeeper/damage.ts'
import { isReadable } from '../../plan/facts/member-on-disk.ts'
import { masterNames } from '../context/world.ts'
import { isOutage } from '../discovery/outage.ts'
import { lookForQuorum, membersAtRest } from '../discovery/zookeeper-at-rest.ts'
import type { Ask } from './checker.ts'

export const zookeeperAtRest: Ask<'zookeeper-at-rest'> = async ({ masters }, world) => {
  const wanted = 'no quorum, and a master whose files can be read'
  const quorum = await lookForQuorum(world)
  if (quorum === 'serves') {
    return { well: false, saw: 'ZooKeeper has a quorum again', wanted, remedy: 'take a normal backup:  dcosctl backup' }
  }
  // Masters that are switched off are fine, but at least one server must be seen not to serve.
  if (quorum !== 'none' && (quorum.unknown.length === masterNames(world).length || !quorum.unknown.every(isOutage))) {
    const saw = `ZooKeeper can't be asked: ${[...new Set(quorum.unknown.map(because))].join('; ')}`
    return { well: false, unknown: true, saw, wanted, remedy: 'make a master reachable by SSH' }
  }
  const members = (await membersAtRest(world)).filter(({ name }) => masters.includes(name))
  const [best] = members.filter(isReadable)
  if (best)
    return {
      well: true,
      saw: `no server that answers has a quorum; ${best.name} has the newest data, up to ${hex(best.lastZxid)}`,
      wanted,
    }
  const saw = members.map(member => ('why' in member ? `${member.name}: ${member.why}` : member.name)).join('; ')
  return { well: false, saw, wanted, remedy: 'make a master reachable by SSH' }
}

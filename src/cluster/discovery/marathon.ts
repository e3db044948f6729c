// Finds the leading Marathon.

import { addressOf, marathonInfo } from '../../clients/marathon/marathon.ts'
import { serviceOn, type World } from '../context/world.ts'
import { logsOf } from '../dcos/units.ts'
import { findLeader } from './find-leader.ts'

/** @throws DcosctlError REFUSED if no instance leads */
export const leadingMarathon = (world: World) =>
  findLeader(world, {
    async ask(node) {
      const marathon = serviceOn(world, node, 'marathon')
      return { node, marathon, info: await marathonInfo(marathon) }
    },
    // Compare addresses, because standbys proxy requests to the leader and so give the same answer (mesosphere/marathon
    // LeaderProxyFilter).
    leads: ({ node, info }) => addressOf(info.leader) === world.nodes.get(node)?.address,
    who: 'Marathon',
    next: `see why:  ${logsOf('marathon')}`,
  })

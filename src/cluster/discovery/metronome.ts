// Finds the leading Metronome. The other instances only forward requests to it.

import { leadsMetronome } from '../../clients/metronome/metronome.ts'
import { serviceOn, type World } from '../context/world.ts'
import { logsOf } from '../dcos/units.ts'
import { findLeader } from './find-leader.ts'

/** @throws DcosctlError REFUSED if no instance leads */
export const leadingMetronome = (world: World) =>
  findLeader(world, {
    async ask(node) {
      const metronome = serviceOn(world, node, 'metronome')
      return { node, metronome, leads: await leadsMetronome(metronome) }
    },
    leads: ({ leads }) => leads,
    who: 'Metronome',
    next: `see why:  ${logsOf('metronome')}`,
  })

// Finds the leading Metronome. The other instances only forward requests to it.

import { suggest } from '../../../base/text/suggestion.ts'
import { isMetronomeLeader } from '../../../clients/metronome/metronome.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../context/cluster-context.ts'
import { buildNodeLogsCommand } from '../../dcos/units.ts'
import { findLeader } from '../find-leader.ts'

/**
 * Returns the leading Metronome's node and HTTP client.
 * @throws DcosctlError REFUSED if no instance leads
 */
export const findMetronomeLeader = (ctx: ClusterContext) =>
  findLeader(ctx, {
    async queryNode(masterName) {
      const metronomeClient = createNodeServiceHttpClient(ctx, masterName, 'metronome')
      return { node: masterName, metronome: metronomeClient, isLeader: await isMetronomeLeader(metronomeClient) }
    },
    isLeader: ({ isLeader }) => isLeader,
    label: 'Metronome',
    suggestion: suggest`see why:  ${buildNodeLogsCommand('metronome')}`,
  })

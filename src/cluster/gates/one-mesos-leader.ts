// Checks that all masters name the same Mesos leader, and that it has recovered.

import { suggest } from '../../base/text/suggestion.ts'
import { fetchReportedLeader, hasLostReplicatedLogQuorum } from '../../clients/mesos/master.ts'
import { createNodeServiceHttpClient } from '../context/cluster-context.ts'
import { buildNodeLogsCommand } from '../dcos/units.ts'
import { getMasterHealth } from '../discovery/master-health.ts'
import type { GateCheck } from './checker.ts'

export const oneMesosLeaderCheck: GateCheck<'one-mesos-leader'> = async ({ masters }, ctx) => {
  const wanted = 'one leader, recovered and known to every master'
  const rows = await Promise.all(
    masters.map(async name => {
      const mesos = createNodeServiceHttpClient(ctx, name, 'mesos')
      const [{ standing, logMembers }, names] = await Promise.all([
        getMasterHealth(ctx, name),
        fetchReportedLeader(mesos),
      ])
      return { name, standing, logMembers, names }
    }),
  )
  const leaders = rows.filter(({ standing }) => standing === 'leading')
  const unrecovered = rows.filter(({ standing }) => standing === 'elected-not-recovered')
  const [leader] = leaders
  const remedy = suggest`see why, in the logs of the masters:  ${buildNodeLogsCommand('mesosMaster')}`
  if (unrecovered.length > 0) {
    const saw = `${unrecovered.map(({ name }) => name).join(' and ')} is elected but has not recovered its registry`
    return { well: false, saw, wanted, remedy }
  }
  if (!leader || leaders.length > 1) {
    return { well: false, saw: leader ? `${leaders.length} leaders` : 'no master is leading', wanted, remedy }
  }
  if (hasLostReplicatedLogQuorum(leader, masters.length)) {
    const saw = `${leader.name} leads, but reaches only ${leader.logMembers} of ${masters.length} replicated logs: it will stop soon`
    return { well: false, saw, wanted, remedy: suggest`check the other masters:  dcosctl status` }
  }
  const address = ctx.nodes.get(leader.name)?.address
  const astray = rows.filter(({ names }) => names !== address && names !== leader.name)
  if (astray.length > 0) {
    const saw = astray
      .map(({ name, names }) => (names ? `${name} still names ${names}` : `${name} names no leader`))
      .join(', ')
    return {
      well: false,
      saw: `${leader.name} leads, but ${saw}`,
      wanted,
      remedy: 'wait a minute until all masters have noticed the new leader',
    }
  }
  return { well: true, saw: `${leader.name} leads`, wanted }
}

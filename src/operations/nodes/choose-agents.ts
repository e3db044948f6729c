// Resolves the agents that the operator wants to drain or activate.

import { refusedError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { minDrainMesosVersion } from '../../clients/mesos/drain.ts'
import { fetchMesosVersion, isOlderMesosVersion } from '../../clients/mesos/master.ts'
import {
  type ClusterContext,
  createNodeServiceHttpClient,
  listMasterNames,
} from '../../cluster/context/cluster-context.ts'
import { buildRestartUnitSuggestion } from '../../cluster/dcos/units.ts'
import { assertNotInMaintenance } from '../../cluster/discovery/maintenance.ts'
import { discoverAgents, findLeadingMaster } from '../../cluster/discovery/mesos-leader.ts'
import { resolveNodeSelection } from './choose-nodes.ts'

/**
 * Returns the named agents, and all others.
 * @throws DcosctlError USAGE, or REFUSED for a master, an agent that Mesos does not list, or a Mesos that is too old
 */
export async function selectDrainableAgents(ctx: ClusterContext, names: readonly string[]) {
  const nodes = await resolveNodeSelection(ctx, { names })
  const masters = listMasterNames(ctx)
  const master = nodes.find(name => masters.includes(name))
  if (master !== undefined)
    throw refusedError(
      `${master} is a master. Only agents can be drained and activated.`,
      suggest`restart masters one at a time:  dcosctl node restart --masters --reason '…'`,
    )
  const listed = await discoverAgents(ctx)
  const missing = nodes.find(name => !listed.some(agent => agent.name === name))
  if (missing !== undefined) {
    await assertNotInMaintenance(ctx, [missing])
    throw refusedError(`${missing} is not registered with Mesos.`, buildRestartUnitSuggestion(missing, 'agent'))
  }
  const chosen = listed.filter(({ name }) => nodes.includes(name))
  const leader = await findLeadingMaster(ctx)
  const version = await fetchMesosVersion(createNodeServiceHttpClient(ctx, leader, 'mesos'))
  const old = [{ name: leader, version }, ...chosen].find(each =>
    isOlderMesosVersion(each.version ?? minDrainMesosVersion, minDrainMesosVersion),
  )
  if (old)
    throw refusedError(
      `${old.name} runs Mesos ${old.version}. To drain an agent, Mesos has to be ${minDrainMesosVersion} or newer, as in DC/OS 2.0.`,
    )
  return { chosen, others: listed.filter(({ name }) => !nodes.includes(name)) }
}

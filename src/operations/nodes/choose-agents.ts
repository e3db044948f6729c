// Resolves the agents that the operator wants to drain or activate.

import { refused } from '../../base/errors.ts'
import { drainsSince } from '../../clients/mesos/drain.ts'
import { isOlder, masterVersion } from '../../clients/mesos/master.ts'
import { masterNames, serviceOn, type World } from '../../cluster/context/world.ts'
import { restartOn } from '../../cluster/dcos/units.ts'
import { discoverAgents, leadingMaster } from '../../cluster/discovery/mesos-leader.ts'
import { chooseNodes } from './choose-nodes.ts'

/**
 * Returns the named agents, and all others.
 * @throws DcosctlError USAGE, or REFUSED for a master, an agent that Mesos does not list, or a Mesos that is too old
 */
export async function chooseAgents(world: World, names: readonly string[]) {
  const nodes = await chooseNodes(world, { names })
  const masters = masterNames(world)
  const master = nodes.find(name => masters.includes(name))
  if (master !== undefined)
    throw refused(
      `${master} is a master. Only agents can be drained and activated.`,
      "restart masters one at a time:  dcosctl node restart --masters --reason '…'",
    )
  const listed = await discoverAgents(world)
  const missing = nodes.find(name => !listed.some(agent => agent.name === name))
  if (missing !== undefined) throw refused(`${missing} is not registered with Mesos.`, restartOn(missing, 'agent'))
  const chosen = listed.filter(({ name }) => nodes.includes(name))
  const leader = await leadingMaster(world)
  const version = await masterVersion(serviceOn(world, leader, 'mesos'))
  const old = [{ name: leader, version }, ...chosen].find(each => isOlder(each.version ?? drainsSince, drainsSince))
  if (old)
    throw refused(
      `${old.name} runs Mesos ${old.version}. To drain an agent, Mesos has to be ${drainsSince} or newer, as in DC/OS 2.0.`,
    )
  return { chosen, others: listed.filter(({ name }) => !nodes.includes(name)) }
}

// Resolves the nodes that the operator selects: by name, by address, or all masters or agents.

import { refused, wrongUsage } from '../../base/errors.ts'
import { requireDcos } from '../../cli/kinds.ts'
import { isEnsemble, memberNamed } from '../../cluster/context/kind.ts'
import { masterNames, type World } from '../../cluster/context/world.ts'
import { discoverAgents, nameOfAgent } from '../../cluster/discovery/mesos-leader.ts'
import { isAddress } from '../../plan/facts/node-name.ts'
import type { NodeName } from '../../plan/types.ts'

export interface ChosenNodes {
  readonly names: readonly string[]
  readonly masters?: boolean
  readonly agents?: boolean
}

/**
 * Returns the selected nodes' names, and makes the nodes reachable through the context.
 * @throws DcosctlError USAGE if none is selected, REFUSED if one doesn't exist
 */
export async function chooseNodes(world: World, { names, masters, agents }: ChosenNodes): Promise<readonly NodeName[]> {
  if (agents) requireDcos(world.file, '--agents')
  if (isEnsemble(world)) return chooseMembers(world, [...names, ...(masters ? masterNames(world) : [])])
  if (names.length === 0 && !masters && !agents)
    throw wrongUsage('Name the nodes, or say --masters or --agents.', 'see all nodes:  dcosctl node list')
  // Masters, and agents of the cluster file, can be reached without a Mesos leader.
  const known = inClusterFile(world)
  const found = agents || names.some(name => !known.has(name)) ? await discoverAgents(world) : []
  for (const { name, address } of found) known.set(name, name).set(address, name)
  const named = names.map(name => {
    const node = known.get(name)
    if (node !== undefined) return node
    const lost = `if Mesos has lost that agent, add it to the cluster file:  nodes: { ${name}: {} }`
    throw refused(
      `There is no node ${name} in ${world.file.cluster.name}.`,
      'see all nodes:  dcosctl node list',
      ...(isAddress(name) ? [lost] : []),
    )
  })
  const all = [...named, ...(masters ? masterNames(world) : []), ...(agents ? found.map(({ name }) => name) : [])]
  return [...new Set(all)]
}

function chooseMembers(world: World, names: readonly string[]): readonly NodeName[] {
  if (names.length === 0) throw wrongUsage('Name the members, or say --members.', 'see them:  dcosctl status')
  const known = inClusterFile(world)
  return [...new Set(names.map(name => memberNamed(world, known.get(name) ?? name).name))]
}

/** Maps the name and the address of each node in the cluster file to its name. */
function inClusterFile(world: World): Map<string, NodeName> {
  const known = new Map<string, NodeName>()
  const agents = Object.keys(world.file.nodes)
    .filter(isAddress)
    .map(address => ({ address, name: nameOfAgent(world, { address, id: address }) }))
    .filter(({ address }) => !world.file.masters.some(master => master.address === address))
  world.addAgents(agents)
  for (const { name, address } of [...world.file.masters, ...agents]) known.set(name, name).set(address, name)
  return known
}

// Resolves the nodes that the operator selects: by name, by address, or all masters or agents.

import { refusedError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { assertClusterHasFeature } from '../../cluster/config/cluster-kinds.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { getClusterKindAdapter } from '../../cluster/context/kind.ts'
import { discoverAgents, getAgentName } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { isIpv4Address } from '../../plan/facts/node-name.ts'
import type { NodeName } from '../../plan/types.ts'

export interface NodeSelection {
  readonly names: readonly string[]
  readonly masters?: boolean
  readonly agents?: boolean
}

/**
 * Returns the selected nodes' names, and makes the nodes reachable through the context.
 * @throws DcosctlError USAGE if none is selected, REFUSED if one doesn't exist
 */
export async function resolveNodeSelection(
  ctx: ClusterContext,
  { names, masters: wantsMasters, agents: wantsAgents }: NodeSelection,
): Promise<readonly NodeName[]> {
  if (wantsAgents) assertClusterHasFeature(ctx.file, 'mesos', '--agents')
  const kindAdapter = getClusterKindAdapter(ctx)
  if (names.length === 0 && !wantsMasters && !wantsAgents) throw kindAdapter.noNodesChosenError()
  // Look in the cluster file first: its masters and agents can be reached without a Mesos leader.
  const nodeNameByAlias = indexConfiguredNodes(ctx)
  const unknownNames = names.filter(nameOrAddress => !nodeNameByAlias.has(nameOrAddress))
  for (const unknownName of unknownNames) kindAdapter.assertDiscoverable(ctx, unknownName)
  const discoveredAgents = wantsAgents || unknownNames.length > 0 ? await discoverAgents(ctx) : []
  for (const { name, address } of discoveredAgents) nodeNameByAlias.set(name, name).set(address, name)
  const namedNodes = names.map(given => {
    const resolvedName = nodeNameByAlias.get(given)
    if (resolvedName !== undefined) return resolvedName
    const lostAgentHint = suggest`if Mesos has lost that agent, add it to the cluster file:  nodes: { ${given}: {} }`
    throw refusedError(
      `There is no node ${given} in ${ctx.file.cluster.name}.`,
      suggest`see all nodes:  dcosctl node list`,
      ...(isIpv4Address(given) ? [lostAgentHint] : []),
    )
  })
  const selectedNodes = [
    ...namedNodes,
    ...(wantsMasters ? listMasterNames(ctx) : []),
    ...(wantsAgents ? discoveredAgents.map(({ name }) => name) : []),
  ]
  return [...new Set(selectedNodes)]
}

/** Maps the name and the address of each node in the cluster file to its name. */
function indexConfiguredNodes(ctx: ClusterContext): Map<string, NodeName> {
  const nodeNameByAlias = new Map<string, NodeName>()
  const agents = Object.keys(ctx.file.nodes)
    .filter(isIpv4Address)
    .map(address => ({ address, name: getAgentName(ctx, { address, id: address }) }))
    .filter(({ address }) => !ctx.file.masters.some(master => master.address === address))
  ctx.addAgents(agents)
  for (const { name, address } of [...ctx.file.masters, ...agents]) nodeNameByAlias.set(name, name).set(address, name)
  return nodeNameByAlias
}

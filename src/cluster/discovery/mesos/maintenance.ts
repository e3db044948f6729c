// Finds the agents whose machines are down for maintenance. Mesos has removed them, and refuses them until it ends.

import { refusedError } from '../../../base/errors.ts'
import { type ShellCommand, type Suggestion, shell, suggest } from '../../../base/text/suggestion.ts'
import { fetchMachinesInMaintenance } from '../../../clients/mesos/agents.ts'
import { mesosMasterPort } from '../../../clients/mesos/master.ts'
import type { NodeName } from '../../../plan/types.ts'
import { sanitizeName } from '../../../plan/values.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../context/cluster-context.ts'
import { findLeadingMaster, getAgentName } from './mesos-leader.ts'

export interface AgentInMaintenance {
  readonly node: NodeName
  readonly address: string
  /** How to end the maintenance. The agent then joins by itself. */
  readonly suggestion: Suggestion
}

/** Returns a command that also works while a run holds the lock. */
export function buildPostToMesosCommand(
  ctx: ClusterContext,
  leader: NodeName,
  path: string,
  body: string,
): ShellCommand {
  const address = ctx.nodes.get(leader)?.address
  const url = `http://${address}:${mesosMasterPort}${path}`
  // `node exec` passes its words to a shell on the node.
  const quotedBody = `"${body.replaceAll(/[\\"$`]/g, '\\$&')}"`
  return shell`dcosctl node exec ${leader} -- ${`curl -sS ${url} -d ${quotedBody} --noproxy ${address}`}`
}

export async function findAgentsInMaintenance(ctx: ClusterContext): Promise<readonly AgentInMaintenance[]> {
  const mesosLeader = await findLeadingMaster(ctx)
  const downMachines = await fetchMachinesInMaintenance(createNodeServiceHttpClient(ctx, mesosLeader, 'mesos'))
  return downMachines.map(({ hostname, ip }) => {
    const machineAddress = ip ?? hostname ?? ''
    const node = getAgentName(ctx, { address: machineAddress, id: machineAddress })
    const body = JSON.stringify([{ hostname: hostname && sanitizeName(hostname), ip: ip && sanitizeName(ip) }])
    const upCmd = buildPostToMesosCommand(ctx, mesosLeader, '/machine/up', body)
    return { node, address: machineAddress, suggestion: suggest`when ${node} is ready, end its maintenance:  ${upCmd}` }
  })
}

/** @throws DcosctlError REFUSED */
export async function assertNotInMaintenance(ctx: ClusterContext, nodes: readonly NodeName[]): Promise<void> {
  const blocked =
    nodes.length === 0 ? undefined : (await findAgentsInMaintenance(ctx)).find(({ node }) => nodes.includes(node))
  if (blocked)
    throw refusedError(
      `${blocked.node} is down for maintenance, and Mesos refuses it until that ends.`,
      blocked.suggestion,
    )
}

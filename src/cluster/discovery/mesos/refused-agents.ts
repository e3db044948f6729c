// Finds running agents that Mesos refuses, because they were marked gone or their identity changed.

import { OperationError } from '../../../base/errors.ts'
import type { Problem } from '../../../base/findings.ts'
import { mapParallel, maxParallelNodes } from '../../../base/parallel.ts'
import { type Suggestion, shell, suggest } from '../../../base/text/suggestion.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'
import { fetchRegistry } from '../../../clients/mesos/registry.ts'
import { omitFalse } from '../../../plan/builders.ts'
import { isIpv4Address } from '../../../plan/facts/node-name.ts'
import type { NodeName } from '../../../plan/types.ts'
import { sanitizeName } from '../../../plan/values.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { agentSettingsFiles } from '../../dcos/agent-settings.ts'
import { buildSudoExecCommand } from '../../dcos/units.ts'
import { diagnoseRejectedAgentScript, parseRejectedAgentDiagnosis } from '../../host/agent-refusal.ts'
import { runAsRootOnNode } from '../nodes/node.ts'
import { getMesosLeaderClient } from './mesos-leader.ts'

export interface RefusedAgent extends Problem {
  readonly node: NodeName
  /** A suggestion for getting the agent to join again. */
  readonly suggestion: Suggestion
}

/**
 * The most inactive agents to log in to. A login to a host that is off takes long, and gates poll every few seconds.
 */
const maxAgentsToQuery = 10
const requestTimeoutMs = 10_000

/**
 * Returns the agents that Mesos refuses, each with the reason and a fix. Hosts that can't be asked are left out.
 * @param inactiveAgentNames the agents that are not active
 */
export async function findRefusedAgents(
  ctx: ClusterContext,
  inactiveAgentNames: readonly NodeName[],
): Promise<readonly RefusedAgent[]> {
  const agentsWithAddress = inactiveAgentNames.flatMap(agentName => {
    const agentAddress = ctx.nodes.get(agentName)?.address ?? findAddress(ctx.file, agentName)
    return agentAddress === undefined ? [] : [{ name: agentName, address: agentAddress }]
  })
  if (agentsWithAddress.length === 0) return []
  ctx.addAgents(agentsWithAddress)
  const agentNamesToQuery = agentsWithAddress.slice(0, maxAgentsToQuery).map(({ name }) => name)
  const { gone } = await fetchRegistry(await getMesosLeaderClient(ctx))
  const agentDiagnoses = await mapParallel(agentNamesToQuery, maxParallelNodes, async node => {
    const pendingDiagnosis = runAsRootOnNode(ctx, node, diagnoseRejectedAgentScript, {
      purpose: 'asking why the agent is refused',
      timeoutMs: requestTimeoutMs,
    }).then(parseRejectedAgentDiagnosis)
    const buildTimeout = () => new OperationError(`${node} did not answer`)
    return { node, disk: await withTimeLimit(requestTimeoutMs, pendingDiagnosis, buildTimeout).catch(() => undefined) }
  })
  return agentDiagnoses.flatMap(({ node, disk }): readonly RefusedAgent[] => {
    const goneAgent = gone.find(({ id }) => id === disk?.id)
    if (disk && goneAgent) {
      const markedGoneReason = `Mesos refuses ${node}: its id ${sanitizeName(goneAgent.id)} was marked gone at ${goneAgent.since.slice(0, 16)}Z`
      const suggestion = suggest`let it join with a new id:  ${buildSudoExecCommand([node], shell`rm ${disk.latestLink}`)}`
      return [{ node, message: markedGoneReason, suggestion }]
    }
    if (disk?.refusal === undefined) return []
    const mayBeResourceChange = /resource/i.test(disk.refusal) || disk.refusal.startsWith('Incompatible')
    const files = omitFalse<string>(agentSettingsFiles.attributes, mayBeResourceChange && agentSettingsFiles.resources)
    const undoChangeSuggestion = suggest`on ${node}, undo that change:  sudo vi ${files}`
    return [{ node, message: `${node} does not start: "${disk.refusal}"`, suggestion: undoChangeSuggestion }]
  })
}

const findAddress = ({ nodes }: ClusterContext['file'], nodeName: NodeName): string | undefined =>
  isIpv4Address(nodeName) ? nodeName : Object.keys(nodes).find(address => nodes[address]?.name === nodeName)

/** Returns the agents that the cluster file names but Mesos does not list. */
export const listUnregisteredAgents = (ctx: ClusterContext, namesInMesos: readonly NodeName[]): readonly NodeName[] =>
  Object.values(ctx.file.nodes).flatMap(({ name }) => (name === undefined || namesInMesos.includes(name) ? [] : [name]))

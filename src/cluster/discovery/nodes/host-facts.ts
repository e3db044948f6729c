// Collects facts about a node's host over SSH.

import { formatScriptFailureReason, ScriptFailedError } from '../../../clients/ssh/errors.ts'
import { assertNodeCanRunSteps } from '../../../clients/ssh/node-step.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { allHostFactsScript, type HostFacts, hostFactsForUpgradeScript, parseHostFacts } from '../../dcos/host-facts.ts'
import { createNodeCache } from '../request-cache.ts'
import { runAsRootOnNode } from './node.ts'

/** Reading the systemd journals alone may take 40 s. */
const scriptOptions = { purpose: 'inspecting the host', timeoutMs: 57_000 }

/**
 * Collects all facts about a node's host over SSH.
 * @throws the same errors as `runAsRootOnNode`
 */
export async function fetchHostFacts(ctx: Pick<ClusterContext, 'hosts' | 'file'>, node: NodeName): Promise<HostFacts> {
  const { masters } = ctx.file
  // Measure latency only between masters. An agent's distance from them does not matter.
  const isMaster = masters.some(candidate => candidate.name === node)
  const peerMasterIps = isMaster ? masters.flatMap(peer => (peer.name === node ? [] : [peer.address])) : []
  return parseHostFacts(await runAsRootOnNode(ctx, node, allHostFactsScript, { ...scriptOptions, args: peerMasterIps }))
}

/**
 * Collects only the host facts that are quick to read: the clock, disks, packages and IAM database. Callers that ask
 * at the same time share the answer.
 * @throws the same errors as `runAsRootOnNode`
 */
export const fetchBasicHostFacts = createNodeCache(
  async (ctx, node) => parseHostFacts(await runAsRootOnNode(ctx, node, hostFactsForUpgradeScript, scriptOptions)),
  0,
)

/**
 * Returns why steps can't run on this node, or undefined if they can.
 * @throws connection errors
 */
export async function findWhyNodeCannotRunSteps(
  { hosts }: Pick<ClusterContext, 'hosts'>,
  nodeName: NodeName,
): Promise<string | undefined> {
  try {
    await assertNodeCanRunSteps(await hosts.host(nodeName))
    return undefined
  } catch (error) {
    if (error instanceof ScriptFailedError) return formatScriptFailureReason(error)
    throw error
  }
}

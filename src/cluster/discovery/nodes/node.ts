// Queries a node over SSH: runs any script, or reads its version, role and identity.

import { OperationError, refusedError } from '../../../base/errors.ts'
import { formatScriptFailureReason } from '../../../clients/ssh/errors.ts'
import type { RunScriptOptions } from '../../../clients/ssh/host.ts'
import type { NodeName } from '../../../plan/types.ts'
import { oncePerContext } from '../../context/cache.ts'
import type { ClusterContext, NodeQueryContext } from '../../context/cluster-context.ts'
import { type NodeStatus, nodeStatusScript, parseNodeStatus } from '../../dcos/node.ts'
import { isLongerResponseCachingEnabled } from '../request-cache.ts'

const scriptTimeoutMs = 30_000
const maxLoginAnswerAgeMs = 5000

/** A node status from a login this recent is fresh enough for planning. */
export const maxNodeStatusAgeForPlanningMs = 1000

/**
 * Runs a script as root on the node and returns its stdout.
 * @throws OperationError if the script fails, and connection errors
 */
export async function runAsRootOnNode(
  { hosts }: Pick<ClusterContext, 'hosts'>,
  node: NodeName,
  script: string,
  options: Omit<RunScriptOptions, 'runAs'> & { readonly runAs?: 'root-if-allowed' },
): Promise<string> {
  const host = await hosts.host(node)
  const scriptResult = await host.run(script, { runAs: 'root', ...options })
  if (scriptResult.exit === 0) return scriptResult.stdout
  throw new OperationError(formatScriptFailureReason(scriptResult))
}

/**
 * Returns a node's version, role, identity and running units.
 * @param maxAgeMs reuse the status from the login if it is younger than this
 * @throws DcosctlError REFUSED with the node's name if the script fails
 */
export async function fetchNodeStatus(
  ctx: Pick<ClusterContext, 'hosts' | 'cache' | 'atLogin'>,
  node: NodeName,
  maxAgeMs = isLongerResponseCachingEnabled(ctx) ? maxLoginAnswerAgeMs : 0,
): Promise<NodeStatus> {
  const nodeHost = await ctx.hosts.host(node)
  const statusAtLogin = ctx.atLogin?.get(node)
  if (statusAtLogin && performance.now() - statusAtLogin.timeMs < maxAgeMs) return statusAtLogin.status
  const ran = await nodeHost.run(nodeStatusScript, {
    purpose: 'reading its state',
    runAs: 'root',
    timeoutMs: scriptTimeoutMs,
  })
  if (ran.exit !== 0) throw refusedError(`Can't find out the state of ${node}: ${formatScriptFailureReason(ran)}.`)
  const freshNodeStatus = parseNodeStatus(ran.stdout)
  if (freshNodeStatus.hasOpenStep) getNodesWithOpenStep(ctx).add(node)
  return freshNodeStatus
}

const getNodesWithOpenStep = oncePerContext(() => new Set<NodeName>())

/** Returns the nodes that have reported an unfinished step to `fetchNodeStatus` at any time. */
export const listNodesWithUnfinishedStep = (ctx: NodeQueryContext): readonly NodeName[] => [
  ...getNodesWithOpenStep(ctx),
]

/** Returns the node's DC/OS version, or undefined if the node can't be queried. */
export const fetchNodeVersion = (ctx: NodeQueryContext, node: NodeName): Promise<string | undefined> =>
  fetchNodeStatus(ctx, node).then(
    ({ version }) => version,
    () => undefined,
  )

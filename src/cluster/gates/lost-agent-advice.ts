// Finds out whether an upgrade has left an unreachable agent down, so that restarting it would not help.
import { OperationError } from '../../base/errors.ts'
import { withTimeLimit } from '../../base/time-limit.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { getRunningStepHints } from '../context/step-advice.ts'
import { interruptedInstallHint } from '../dcos/interrupted-swap.ts'
import { fetchNodeStatus } from '../discovery/node.ts'
import { findRunningSteps } from '../discovery/running-steps.ts'
import type { AgentHost, UnreachableAgent } from '../discovery/unreachable-agents.ts'

/**
 * The most unreachable agents to log in to. A login to a host that is off takes long, and gates poll every few seconds.
 */
const maxAsked = 10
const timeoutMs = 10_000

/** Returns a suggestion for the first agent that an upgrade left down. Skips hosts that can't be reached. */
export async function suggestLostAgentFix(
  ctx: ClusterContext,
  lost: readonly UnreachableAgent[],
): Promise<string | undefined> {
  const hosts = lost.flatMap(({ host, newId }) => ('node' in host && !newId ? [host] : [])).slice(0, maxAsked)
  const advice = await Promise.all(
    hosts.map(host =>
      withTimeLimit(timeoutMs, suggestFix(ctx, host), () => new OperationError('no answer')).catch(() => undefined),
    ),
  )
  return advice.find(text => text !== undefined)
}

async function suggestFix(ctx: ClusterContext, { node, address }: AgentHost): Promise<string | undefined> {
  ctx.addAgents([{ name: node, address }])
  const { brokenSwap, hasOpenStep } = await fetchNodeStatus(ctx, node)
  const [step] = hasOpenStep ? (await findRunningSteps(ctx, [node])).steps : []
  if (step) return `a step still runs on ${node}; wait for it, ${getRunningStepHints(step).at(-1)}`
  return brokenSwap && `${node} is half installed: ${interruptedInstallHint}`
}

// Checks that no step of any run still runs on a master or on another agent.

import { passVerdict } from '../../../plan/verdict.ts'
import { listMasterNames } from '../../context/cluster-context.ts'
import { sampleAgents } from '../../discovery/mesos/sample-agents.ts'
import { checkNoRunningSteps } from '../../discovery/nodes/running-steps.ts'
import { readAgentsNeedingAttention } from '../../discovery/nodes/watched-agents.ts'
import type { GateCheck } from '../checker.ts'

/**
 * Checks that no step is running on a master or another agent. An unreachable agent does not fail the check, since it
 * may be the next one to be reinstalled.
 */
export const noRunningStepCheck: GateCheck<'no-running-step'> = async ({ except: ownNode }, ctx) => {
  const [{ agents }, watchedAgents] = await Promise.all([sampleAgents(ctx), readAgentsNeedingAttention(ctx)])
  const active = agents.flatMap(({ name, state }) => (state === 'active' ? [name] : []))
  const agentNames = [...new Set([...active, ...watchedAgents])].filter(name => name !== ownNode && ctx.nodes.has(name))
  const [masterVerdict, agentVerdict] = await Promise.all([
    checkNoRunningSteps(ctx, listMasterNames(ctx), 'fail'),
    checkNoRunningSteps(ctx, agentNames, 'pass'),
  ])
  const passText = 'none on the masters, or on the agents that answer'
  return masterVerdict ?? agentVerdict ?? passVerdict(passText, 'no step that still runs')
}

// Reads from a plan what the cluster had when the plan was made.
import type { ClusterBaseline } from './checks.ts'
import type { DcosPlan } from './dcos-plan.ts'
import { listTopLevelParts } from './types.ts'

export const listBaselines = (plan: DcosPlan): readonly ClusterBaseline[] =>
  listTopLevelParts(plan).flatMap(part =>
    part.kind === 'gate' && part.check.type === 'as-before' ? [part.check.baseline] : [],
  )

/** Returns the agents that the plan works on, and those that its gates only wait for. */
export const listAgentsInPlan = (plan: DcosPlan): ClusterBaseline['agents'] =>
  listBaselines(plan).flatMap(({ agents, otherAgents = [] }) => [...agents, ...otherAgents])

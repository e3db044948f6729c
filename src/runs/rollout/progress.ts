// Says which nodes a rollout has touched, which are out, and which it still watches. Pure.

import { hasLaneBegun, hasLaneWorked } from '../../engine/lane-progress.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import { listAgentsInPlan } from '../../plan/baselines.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { listRollouts } from '../../plan/estimate.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import { listLaneSteps, listOwnSteps, listTopLevelSteps, type NodeName, type Step } from '../../plan/types.ts'

export interface RolloutProgress {
  readonly repairsNodes: boolean
  readonly plannedAgents: readonly NodeName[]
  /** A step other than a hook has begun there. */
  readonly touchedNodes: ReadonlySet<NodeName>
  readonly hasOnlyTouchedMasters: boolean
  /** The touched nodes whose lane has not finished. */
  readonly workingNodes: ReadonlySet<NodeName>
  /** Agents that need not be registered: the run is working on them, or they have failed, are on hold, or have left the run. */
  readonly excusedNodes: Pick<ReadonlySet<NodeName>, 'has'>
  /** Nodes on which the run has begun to work, if only with a hook, and that have not passed yet. */
  readonly nodesOut: readonly NodeName[]
  /** The canaries, and the most recently finished agents. */
  readonly watchedAgents: readonly NodeName[]
  /** The canaries are done, and the others wait. */
  readonly isSoaking: boolean
  /** Set once no agent is left to work on. */
  readonly finishedAgents?: FinishedAgents
}

export interface FinishedAgents {
  readonly canaries: readonly NodeName[]
  /** The rest of the touched agents that are still in the run. */
  readonly others: readonly NodeName[]
  readonly maxFailures: number
}

export function getRolloutProgress({ plan, steps = new Map(), rollings, held, dropped }: GateRunInfo): RolloutProgress {
  // A run's plan was validated before its start.
  const dcosPlan = { stages: [], runbook: 'reinstall-node', ...plan } as DcosPlan
  const rollouts = listRollouts(dcosPlan).map(part => ({ ...part, state: rollings?.get(part.id) }))
  const begunLanes = rollouts.flatMap(({ order, lanes, state }) =>
    lanes.flatMap(lane => {
      const { is = 'waiting' } = state?.lanes.get(lane.node) ?? {}
      return is !== 'waiting' && hasLaneBegun({ steps }, lane)
        ? { is, order, node: lane.node, hasWorked: hasLaneWorked({ steps }, lane) }
        : []
    }),
  )
  const reinstalledNodes = listOwnSteps(dcosPlan).flatMap(({ id, action }) =>
    (action.type === 'move-instances' || action.type === 'drain-agent' || action.type === 'install-node') &&
    steps.get(id)?.is !== 'not-started'
      ? action.node
      : [],
  )
  const reinstalledAgents = listTopLevelSteps(dcosPlan).flatMap(({ id, action }) =>
    action.type === 'install-node' && action.role !== 'master' && steps.get(id)?.is === 'finished' ? action.node : [],
  )
  const workingNodes = new Set(
    begunLanes.flatMap(({ is, node, hasWorked }) => (hasWorked && is === 'under-way' ? node : [])),
  )
  const hasFailed = (node: NodeName): boolean => rollouts.some(({ state }) => state?.failures.has(node))
  const watchedAgents = rollouts.flatMap(({ order, canaries, atMost, state: { changedNodes = [] } = {} }) =>
    order === 'as-listed' ? [...changedNodes.slice(0, canaries), ...changedNodes.slice(-atMost)] : [],
  )
  const touchedNodes = new Set([
    ...begunLanes.flatMap(({ node, hasWorked }) => (hasWorked ? node : [])),
    ...reinstalledNodes,
  ])
  const [finishedAgents] = rollouts.flatMap(({ order, lanes, canaries: canaryCount, budget, state }) => {
    if (order !== 'as-listed' || !state || state.doneCount + state.dropped < lanes.length) return []
    const canaries = state.changedNodes.slice(0, canaryCount).filter(node => !dropped.has(node))
    const nodes = lanes.flatMap(({ node }) => (touchedNodes.has(node) && !dropped.has(node) ? node : []))
    return { canaries, others: nodes.filter(node => !canaries.includes(node)), maxFailures: budget.failures }
  })
  return {
    repairsNodes: getRunbookTraits(dcosPlan).repairsNodes === true,
    plannedAgents: listAgentsInPlan(dcosPlan).map(({ node }) => node),
    touchedNodes,
    hasOnlyTouchedMasters: begunLanes.length > 0 && begunLanes.every(({ order }) => order === 'by-rank'),
    workingNodes,
    excusedNodes: { has: node => workingNodes.has(node) || hasFailed(node) || held.has(node) || dropped.has(node) },
    nodesOut: [
      ...new Set([...begunLanes.flatMap(({ is, node }) => (is === 'finished' ? [] : node)), ...reinstalledNodes]),
    ],
    watchedAgents: [...new Set([...watchedAgents, ...reinstalledAgents])].filter(node => !dropped.has(node)),
    isSoaking:
      !finishedAgents &&
      rollouts.some(({ soakGate, state }) => soakGate && state?.changedNodes.length && !state.hasSoaked),
    ...(finishedAgents && { finishedAgents }),
  }
}

/** Returns the steps of a node's lane, or else those of the plan that are about it. */
function listNodeSteps({ plan }: GateRunInfo, node: NodeName): readonly Step[] {
  const dcosPlan = { stages: [], ...plan } as DcosPlan
  const lane = listRollouts(dcosPlan)
    .map(({ lanes }) => lanes.find(each => each.node === node))
    .find(Boolean)
  return (lane ? listLaneSteps(lane) : listOwnSteps(dcosPlan)).filter(
    ({ action }) => 'node' in action && action.node === node,
  )
}

export const hasDrainBegun = (run: GateRunInfo, node: NodeName): boolean =>
  listNodeSteps(run, node).some(
    ({ id, action }) => action.type === 'drain-agent' && run.steps?.get(id)?.is !== 'not-started',
  )

/** True once only gates and hooks are left of a node's lane. */
export function hasLastStepFinished(run: GateRunInfo, node: NodeName): boolean {
  const last = listNodeSteps(run, node).findLast(({ isHook }) => !isHook)
  return last !== undefined && run.steps?.get(last.id)?.is === 'finished'
}

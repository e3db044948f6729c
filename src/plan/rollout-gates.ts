// Decides where a rollout of DC/OS asks whether the cluster is still healthy: for new plans, and for older runs.

import type { Action } from './actions.ts'
import { getRunbookTraits } from './runbooks.ts'
import {
  type ActionData,
  type CheckData,
  flattenPart,
  type Gate,
  type GateTiming,
  type LanePart,
  listTopLevelParts,
  type NodeName,
  type Plan,
  type PlanPart,
  type RollingPart,
} from './types.ts'

const stoppingActions: ReadonlySet<string> = new Set<Action['do']>([
  'upgrade-node',
  'restart-node',
  'run-command',
  'reboot-node',
  'drain-agent',
])

const takesNodeDown = (part: PlanPart): boolean => part.kind === 'step' && stoppingActions.has(part.action.do)

export const isRolloutGateId = (partId: string): boolean => /(still-healthy|healthy-before-turn)$/.test(partId)

export const stillHealthyGate = (
  id: string,
  { within, every }: GateTiming,
  turn: { readonly node?: NodeName; readonly isRepair?: true } = {},
) =>
  ({
    kind: 'gate',
    id,
    title: 'The cluster is still healthy',
    check: { ask: 'still-healthy', ...turn },
    patience: { within, every, steady: 0 },
  }) as const

/** Only rollouts of DC/OS have this gate. Its time limit is that of a master or an agent, whichever it is about. */
const findNodeTiming = (parts: readonly PlanPart[]): GateTiming | undefined =>
  parts.flatMap(flattenPart).findLast((part): part is Gate => part.kind === 'gate' && part.check.ask === 'node-is-well')
    ?.patience

/**
 * Adds the gates before each stop, for the soak, after the masters, and at the end. A plan that has them, or is no
 * rollout of DC/OS, stays as it is.
 * @param hasBegun leaves out the gate after the masters, which a run may be past already
 */
export function addRolloutGates<A extends ActionData, C extends CheckData>(
  plan: Plan<A, C>,
  hasBegun = false,
): Plan<A, C> {
  const { hasRolloutGates, repairsNodes } = getRunbookTraits(plan)
  const parts = listTopLevelParts(plan)
  const lastTiming = hasRolloutGates && findNodeTiming(parts)
  if (!lastTiming || parts.some(({ id }) => id === 'after/still-healthy')) return plan
  const stages = plan.stages.map(({ id, title, parts }) => {
    const guarded: PlanPart[] = parts.map(part => (part.kind === 'rolling' ? guardLanes(part, repairsNodes) : part))
    if (id !== 'after' && (id !== 'masters' || hasBegun)) return { id, title, parts: guarded }
    const lastGate = stillHealthyGate(`${id}/still-healthy`, findNodeTiming(parts) ?? lastTiming)
    return {
      id,
      title,
      parts: guarded.toSpliced(guarded.findLastIndex(({ kind }) => kind !== 'step') + 1, 0, lastGate),
    }
  })
  // The checks of dcosctl's plans include those that were added, and a journal's plan has any check.
  const guardedPlan: Plan = { ...plan, stages }
  return guardedPlan as Plan<A, C>
}

function guardLanes(rolling: RollingPart, isRepair: true | undefined): RollingPart {
  const timing = findNodeTiming([{ ...rolling, lanes: rolling.lanes.slice(0, 1) }])
  if (!timing) return rolling
  const lanes = rolling.lanes.map(({ node, parts }) => {
    const stops = parts.filter(takesNodeDown)
    // A drained agent has nothing more to lose.
    const guardedStops = stops.some(part => 'action' in part && part.action.do === 'drain-agent')
      ? stops.slice(0, 1)
      : stops
    const prefix = `${rolling.id}/${node}/`
    const ownHealthGate = {
      ...stillHealthyGate(`${prefix}healthy-before-turn`, rolling.patience),
      title: `${node} is healthy before its turn`,
      check: { ask: 'healthy-before-turn', node },
    }
    const guard = (part: LanePart): readonly LanePart[] => {
      const stopIndex = guardedStops.indexOf(part)
      if (stopIndex === -1) return [part]
      const id = `${prefix}${stopIndex > 0 ? 'reboot-' : ''}still-healthy`
      return [
        ...(stopIndex === 0 && rolling.order === 'as-listed' && !isRepair ? [ownHealthGate] : []),
        { ...stillHealthyGate(id, timing, { node, ...(isRepair && { isRepair }) }), guardsRollout: true },
        part,
      ]
    }
    return { node, parts: parts.flatMap(guard) }
  })
  const hasSoak = rolling.soak > 0 && rolling.canaries > 0
  return { ...rolling, lanes, ...(hasSoak && { soakGate: stillHealthyGate(`${rolling.id}/still-healthy`, timing) }) }
}

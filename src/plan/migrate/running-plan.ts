// Gives the plan of an older run what today's gates need to go on with it.

import type { Action } from '../actions.ts'
import { listBaselines } from '../baselines.ts'
import type { DcosPlan } from '../dcos-plan.ts'
import { guardGate, healthyBeforeTurnGate, stillHealthyGate } from '../rollout-gates.ts'
import { getRunbookTraits } from '../runbooks.ts'
import {
  flattenPart,
  type Gate,
  type GateTiming,
  type LanePart,
  listTopLevelParts,
  type Plan,
  type PlanPart,
  type RollingPart,
} from '../types.ts'

/** Before 0.9.0, only the gate `as-before` had the apps' counts. */
export function addWatchedApps(plan: Plan): Plan {
  // The checks of a journal are validated only when its run is resumed.
  const counted = plan.watched ? [] : listBaselines(plan as DcosPlan).flatMap(baseline => baseline?.apps ?? [])
  if (counted.length === 0) return plan
  const apps = counted.map(({ id, instances, running, unhealthy }) => ({ id, instances, serving: running - unhealthy }))
  return { ...plan, watched: { apps, frameworks: {}, ignoredGroups: [] } }
}

const stoppingActions: ReadonlySet<string> = new Set<Action['type']>([
  'upgrade-node',
  'restart-node',
  'run-command',
  'reboot-node',
  'drain-agent',
])

export const isRolloutGateId = (partId: string): boolean => /(still-healthy|healthy-before-turn)$/.test(partId)

/** Only rollouts of DC/OS have this gate. Its time limit is that of a master or an agent, whichever it is about. */
const findNodeTiming = (parts: readonly PlanPart[]): GateTiming | undefined =>
  parts
    .flatMap(flattenPart)
    .findLast((part): part is Gate => part.kind === 'gate' && part.check.type === 'node-is-well')?.patience

/** Gives a run from before 0.8.0 the gates before each stop, for the soak, and at the end. Any other stays as it is. */
export function addRolloutGates(plan: Plan): Plan {
  const { hasRolloutGates, repairsNodes } = getRunbookTraits(plan)
  const parts = listTopLevelParts(plan)
  const lastTiming = hasRolloutGates && findNodeTiming(parts)
  if (!lastTiming || parts.some(({ id }) => id === 'after/still-healthy')) return plan
  const stages = plan.stages.map(({ id, title, parts }) => {
    const guarded: PlanPart[] = parts.map(part => (part.kind === 'rolling' ? guardLanes(part, repairsNodes) : part))
    if (id !== 'after') return { id, title, parts: guarded }
    const lastGate = stillHealthyGate('after/still-healthy', findNodeTiming(parts) ?? lastTiming)
    const index = guarded.findLastIndex(({ kind }) => kind !== 'step') + 1
    return { id, title, parts: guarded.toSpliced(index, 0, lastGate) }
  })
  return { ...plan, stages }
}

function guardLanes(rolling: RollingPart, isRepair: true | undefined): RollingPart {
  const timing = findNodeTiming([{ ...rolling, lanes: rolling.lanes.slice(0, 1) }])
  if (!timing) return rolling
  const lanes = rolling.lanes.map(({ node, parts }) => {
    const [firstStop] = parts.filter(part => part.kind === 'step' && stoppingActions.has(part.action.type))
    const prefix = `${rolling.id}/${node}/`
    const ownGates =
      rolling.order === 'as-listed' && !isRepair
        ? [healthyBeforeTurnGate(`${prefix}healthy-before-turn`, node, rolling.patience)]
        : []
    const guard = (part: LanePart): readonly LanePart[] => {
      if (part === firstStop) return [...ownGates, guardGate(`${prefix}still-healthy`, node, timing, isRepair), part]
      const isReboot = part.kind === 'step' && part.action.type === 'reboot-node'
      return isReboot ? [guardGate(`${prefix}reboot-still-healthy`, node, timing), part] : [part]
    }
    return { node, parts: parts.flatMap(guard) }
  })
  const hasSoak = rolling.soak > 0 && rolling.canaries > 0
  return { ...rolling, lanes, ...(hasSoak && { soakGate: stillHealthyGate(`${rolling.id}/still-healthy`, timing) }) }
}

// The gates that ask whether a rollout of DC/OS is still healthy. Runbooks place them; older runs get them spliced in.

import type { Action } from './actions.ts'
import { getRunbookTraits } from './runbooks.ts'
import {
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

export const isRolloutGateId = (partId: string): boolean => /(still-healthy|healthy-before-turn)$/.test(partId)

export const stillHealthyGate = (
  id: string,
  { within, every }: GateTiming,
  nextStop: { readonly node?: NodeName; readonly isRepair?: true } = {},
) =>
  ({
    kind: 'gate',
    id,
    title: 'The cluster is still healthy',
    check: { ask: 'still-healthy', ...nextStop },
    patience: { within, every, steady: 0 },
  }) as const

/** The time to allow for DC/OS' checks on so many agents: ten seconds for each 50, which are asked at once. */
export const estimateAgentChecksSeconds = (agentCount: number): number => Math.floor(agentCount / 50) * 10

/** Stands right before a step that takes its node down. */
export const guardGate = (id: string, node: NodeName, timing: GateTiming, isRepair?: true) =>
  ({ ...stillHealthyGate(id, timing, { node, ...(isRepair && { isRepair }) }), guardsRollout: true }) as const

export const healthyBeforeTurnGate = (id: string, node: NodeName, timing: GateTiming) =>
  ({
    ...stillHealthyGate(id, timing),
    title: `${node} is healthy beforehand`,
    check: { ask: 'healthy-before-turn', node },
  }) as const

/** Only rollouts of DC/OS have this gate. Its time limit is that of a master or an agent, whichever it is about. */
const findNodeTiming = (parts: readonly PlanPart[]): GateTiming | undefined =>
  parts.flatMap(flattenPart).findLast((part): part is Gate => part.kind === 'gate' && part.check.ask === 'node-is-well')
    ?.patience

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
    const [firstStop] = parts.filter(part => part.kind === 'step' && stoppingActions.has(part.action.do))
    const prefix = `${rolling.id}/${node}/`
    const ownGates =
      rolling.order === 'as-listed' && !isRepair
        ? [healthyBeforeTurnGate(`${prefix}healthy-before-turn`, node, rolling.patience)]
        : []
    const guard = (part: LanePart): readonly LanePart[] => {
      if (part === firstStop) return [...ownGates, guardGate(`${prefix}still-healthy`, node, timing, isRepair), part]
      const isReboot = part.kind === 'step' && part.action.do === 'reboot-node'
      return isReboot ? [guardGate(`${prefix}reboot-still-healthy`, node, timing), part] : [part]
    }
    return { node, parts: parts.flatMap(guard) }
  })
  const hasSoak = rolling.soak > 0 && rolling.canaries > 0
  return { ...rolling, lanes, ...(hasSoak && { soakGate: stillHealthyGate(`${rolling.id}/still-healthy`, timing) }) }
}

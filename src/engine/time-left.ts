// Estimates the time left in a node-by-node (`rolling`) part from its finished nodes, or from the plan until there are
// any.

import { estimateRollingSeconds, formatApproximateDuration, listRollingParts } from '../plan/estimate.ts'
import { getPartLabels } from '../plan/part-labels.ts'
import type { NodeName, PartId, Plan, RollingPart } from '../plan/types.ts'
import { countBottleneckTurns, countTurns } from '../plan/width.ts'
import type { TimestampedRunEvent } from './events.ts'

interface RollingTimes {
  /** The start time of each node in progress, in milliseconds since the epoch. */
  readonly started: Map<NodeName, number>
  readonly failedNodes: Set<NodeName>
  /** Nodes whose work was already done. Their times are left out of the estimate. */
  readonly checkedOnlyNodes: Set<NodeName>
  /** Nodes on a second try, which may have had little left to do. */
  readonly retriedNodes: Set<NodeName>
  doneNodeCount: number
  /** The number of nodes that were timed. `totalMs` is their total time. */
  timedCount: number
  totalMs: number
  slowestMs: number
  lastFinishMs: number
  hasSoaked: boolean
}

export interface TimeLeftEstimator {
  handleEvent(event: TimestampedRunEvent): void
  /** Returns text like `2 of 12 done, about 40 min left`. */
  formatProgress(rollingPart: RollingPart, nowMs: number): string
  /** Returns text like `about 40 min left`, or undefined if there is no estimate yet or no node is left. */
  formatTimeLeft(rollingPart: RollingPart, nowMs: number): string | undefined
  /** Returns the average time per node in seconds, or undefined if none was timed. */
  getAverageSeconds(rollingId: PartId): number | undefined
  /** Returns the seconds of the slowest node so far, or else the plan's estimate. */
  getSlowestSeconds(rollingId: PartId): number
}

export function createTimeLeftEstimator(): TimeLeftEstimator {
  const timesByRollingId = new Map<PartId, RollingTimes>()
  const getRollingTimes = (rollingId: PartId): RollingTimes => {
    const zeroCounts = { doneNodeCount: 0, timedCount: 0, totalMs: 0, slowestMs: 0, lastFinishMs: 0, hasSoaked: false }
    const timesOfRollout = timesByRollingId.get(rollingId) ?? {
      started: new Map(),
      failedNodes: new Set(),
      checkedOnlyNodes: new Set(),
      retriedNodes: new Set(),
      ...zeroCounts,
    }
    timesByRollingId.set(rollingId, timesOfRollout)
    return timesOfRollout
  }

  let plan: Pick<Plan, 'stages' | 'estimates'> = { stages: [] }
  let partLabels: ReturnType<typeof getPartLabels> = new Map()
  const findPlanEstimate = (rollingId: PartId) => plan.estimates?.find(({ of }) => of === rollingId)
  const getAverageSeconds = (rollingId: PartId): number | undefined => {
    const times = timesByRollingId.get(rollingId)
    return times && times.timedCount > 0 ? times.totalMs / times.timedCount / 1000 : undefined
  }

  const estimateUnstartedRollouts = (): number => {
    let seconds = 0
    for (const rollingPart of listRollingParts(plan)) {
      const estimate = findPlanEstimate(rollingPart.id)
      if (estimate && !timesByRollingId.has(rollingPart.id)) seconds += estimateRollingSeconds(rollingPart, estimate)
    }
    return seconds
  }

  const formatTimeLeft = (rollingPart: RollingPart, nowMs: number): string | undefined => {
    const times = timesByRollingId.get(rollingPart.id)
    const secsPerNode = getAverageSeconds(rollingPart.id) ?? findPlanEstimate(rollingPart.id)?.each
    if (!times || secsPerNode === undefined) return undefined
    const seconds = secondsLeft(rollingPart, times, secsPerNode, nowMs)
    if (seconds === undefined) return undefined

    const partTimeLeft = formatApproximateDuration(seconds)
    const runTimeLeft = formatApproximateDuration(seconds + estimateUnstartedRollouts())
    if (runTimeLeft === partTimeLeft) return `${partTimeLeft} left`
    return `${partTimeLeft} left, ${runTimeLeft.replace('about ', '')} in all`
  }

  return {
    formatTimeLeft,
    getSlowestSeconds: id => (timesByRollingId.get(id)?.slowestMs ?? 0) / 1000 || (findPlanEstimate(id)?.each ?? 0),
    getAverageSeconds,
    formatProgress(rollingPart, nowMs) {
      const doneText = `${timesByRollingId.get(rollingPart.id)?.doneNodeCount ?? 0} of ${rollingPart.lanes.length} done`
      const timeLeftText = formatTimeLeft(rollingPart, nowMs)
      return timeLeftText === undefined ? doneText : `${doneText}, ${timeLeftText}`
    },
    handleEvent(event) {
      const eventMs = Date.parse(event.at)
      switch (event.event) {
        case 'run-started':
          plan = event.plan
          partLabels = getPartLabels(event.plan)
          return
        case 'step-finished': {
          const lane = partLabels.get(event.part)?.lane
          if (lane && event.found === 'in-place') getRollingTimes(lane.rolling).checkedOnlyNodes.add(lane.node)
          return
        }
        case 'run-resumed':
          // Don't time nodes that were in progress during the pause: the wait would distort the estimate.
          for (const { started } of timesByRollingId.values()) started.clear()
          return
        case 'lane-started':
          return recordStart(getRollingTimes(event.rolling), event.node, eventMs)
        case 'lane-finished':
          return recordFinish(getRollingTimes(event.rolling), event.node, eventMs)
        case 'lane-stopped':
          return recordFailure(getRollingTimes(event.rolling), event.node)
        case 'node-dropped':
          // Count a dropped node as failed, since neither needs more time.
          for (const { id } of listRollingsOfNode(plan, event.node)) recordFailure(getRollingTimes(id), event.node)
          return
        case 'soaked':
          getRollingTimes(event.rolling).hasSoaked = true
      }
    },
  }
}

const listRollingsOfNode = (plan: Pick<Plan, 'stages'>, node: NodeName): readonly RollingPart[] =>
  listRollingParts(plan).filter(({ lanes }) => lanes.some(lane => lane.node === node))

function recordStart(times: RollingTimes, node: NodeName, nowMs: number): void {
  times.started.set(node, nowMs)
  const hasFailedBefore = times.failedNodes.delete(node)
  if (hasFailedBefore) times.retriedNodes.add(node)
}

function recordFinish(times: RollingTimes, node: NodeName, nowMs: number): void {
  const startMs = times.started.get(node)
  times.started.delete(node)
  times.doneNodeCount++
  times.lastFinishMs = nowMs

  // A node's time says nothing about the others if it includes a pause, or if the node had nothing to do.
  if (startMs === undefined || times.checkedOnlyNodes.has(node)) return
  times.timedCount++
  times.totalMs += nowMs - startMs
  if (!times.retriedNodes.has(node)) times.slowestMs = Math.max(times.slowestMs, nowMs - startMs)
}

function recordFailure(times: RollingTimes, node: NodeName): void {
  times.started.delete(node)
  times.failedNodes.add(node)
}

/** Adds up three phases: the canaries, their soak, and the other nodes. Returns undefined if no node is left. */
function secondsLeft(part: RollingPart, times: RollingTimes, secsPerNode: number, nowMs: number): number | undefined {
  const { lanes, canaries } = part
  const activeSecsLeft = [...times.started.values()].map(startMs => Math.max(0, secsPerNode - (nowMs - startMs) / 1000))
  const unstarted = lanes.length - times.doneNodeCount - times.failedNodes.size - activeSecsLeft.length
  if (unstarted + activeSecsLeft.length <= 0) return undefined

  // Canaries go alone, so each one that has not started takes its whole time.
  const canariesLeftCount = Math.max(0, Math.min(canaries, lanes.length) - times.doneNodeCount)
  const alone = Math.max(0, canariesLeftCount - activeSecsLeft.length)

  // The soak begins when the last canary finishes.
  const elapsedSoakSeconds = canariesLeftCount > 0 ? 0 : (nowMs - times.lastFinishMs) / 1000
  const soakSecondsLeft = Math.max(0, getPendingSoakSeconds(part, times) - elapsedSoakSeconds)

  // The other nodes overlap. A node in progress counts as the share of its time that is left.
  const activeNodesLeft = secsPerNode > 0 ? activeSecsLeft.reduce((sum, left) => sum + left, 0) / secsPerNode : 0
  const nodesLeft = unstarted - alone + activeNodesLeft
  const turns = Math.max(countTurns(part, times.timedCount + alone, nodesLeft), countBottleneckTurns(part, nodesLeft))

  return alone * secsPerNode + soakSecondsLeft + Math.max(turns * secsPerNode, ...activeSecsLeft)
}

function getPendingSoakSeconds({ lanes, canaries, soak }: RollingPart, { hasSoaked }: RollingTimes): number {
  if (canaries === 0 || hasSoaked) return 0
  // A soak protects the nodes after the canaries, so there is none without such nodes.
  if (lanes.length <= canaries) return 0
  return soak
}

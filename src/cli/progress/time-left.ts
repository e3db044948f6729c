// Estimates the time left in a node-by-node (`rolling`) part from its finished nodes, or from the plan until there are
// any.
import type { TimestampedRunEvent } from '../../engine/events.ts'
import { estimateRollingSeconds, formatApproximateDuration, listRollingParts } from '../../plan/estimate.ts'
import type { NodeName, PartId, Plan, RollingPart } from '../../plan/types.ts'
import { countBottleneckTurns, countTurns } from '../../plan/width.ts'
import { getPartLabels } from './titles.ts'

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

  const formatTimeLeft = (rollingPart: RollingPart, nowMs: number): string | undefined => {
    const times = timesByRollingId.get(rollingPart.id)
    const secsPerNode = getAverageSeconds(rollingPart.id) ?? findPlanEstimate(rollingPart.id)?.each
    const seconds = times && secsPerNode !== undefined ? secondsLeft(rollingPart, times, secsPerNode, nowMs) : undefined
    if (seconds === undefined) return undefined
    const laterRolloutsSeconds = listRollingParts(plan).reduce((sum, otherPart) => {
      const estimate = findPlanEstimate(otherPart.id)
      return estimate && !timesByRollingId.has(otherPart.id) ? sum + estimateRollingSeconds(otherPart, estimate) : sum
    }, 0)
    const partTimeLeft = formatApproximateDuration(seconds)
    const runTimeLeft = formatApproximateDuration(seconds + laterRolloutsSeconds)
    return `${partTimeLeft} left${runTimeLeft === partTimeLeft ? '' : `, ${runTimeLeft.replace('about ', '')} in all`}`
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
        case 'lane-started': {
          const rollingTimes = getRollingTimes(event.rolling)
          rollingTimes.started.set(event.node, eventMs)
          if (rollingTimes.failedNodes.delete(event.node)) rollingTimes.retriedNodes.add(event.node)
          return
        }
        case 'lane-finished': {
          const times = getRollingTimes(event.rolling)
          const laneStartMs = times.started.get(event.node)
          times.started.delete(event.node)
          times.doneNodeCount++
          times.lastFinishMs = eventMs
          if (laneStartMs === undefined || times.checkedOnlyNodes.has(event.node)) return
          times.timedCount++
          times.totalMs += eventMs - laneStartMs
          if (!times.retriedNodes.has(event.node)) times.slowestMs = Math.max(times.slowestMs, eventMs - laneStartMs)
          return
        }
        case 'lane-stopped': {
          const rollingTimes = getRollingTimes(event.rolling)
          rollingTimes.started.delete(event.node)
          rollingTimes.failedNodes.add(event.node)
          return
        }
        case 'node-dropped':
          for (const { id: rollingId, lanes } of listRollingParts(plan)) {
            if (!lanes.some(({ node }) => node === event.node)) continue
            // Count a dropped node as failed, since neither needs more time.
            getRollingTimes(rollingId).started.delete(event.node)
            getRollingTimes(rollingId).failedNodes.add(event.node)
          }
          return
        case 'soaked':
          getRollingTimes(event.rolling).hasSoaked = true
      }
    },
  }
}

function secondsLeft(part: RollingPart, times: RollingTimes, secsPerNode: number, nowMs: number): number | undefined {
  const { lanes, canaries, soak: plannedSoakSeconds } = part
  const activeSecsLeft = [...times.started.values()].map(startMs => Math.max(0, secsPerNode - (nowMs - startMs) / 1000))
  const unstarted = lanes.length - times.doneNodeCount - times.failedNodes.size - activeSecsLeft.length
  if (unstarted + activeSecsLeft.length <= 0) return undefined

  const canariesLeftCount = Math.max(0, Math.min(canaries, lanes.length) - times.doneNodeCount)
  const alone = Math.max(0, canariesLeftCount - activeSecsLeft.length)
  const soakSeconds = canaries === 0 || times.hasSoaked || lanes.length <= canaries ? 0 : plannedSoakSeconds
  const elapsedSoakSeconds = canariesLeftCount > 0 ? 0 : (nowMs - times.lastFinishMs) / 1000
  const activeNodesLeft = secsPerNode > 0 ? activeSecsLeft.reduce((sum, left) => sum + left, 0) / secsPerNode : 0
  const nodesLeft = unstarted - alone + activeNodesLeft
  const turns = Math.max(countTurns(part, times.timedCount + alone, nodesLeft), countBottleneckTurns(part, nodesLeft))
  const overlapSecs = turns * secsPerNode
  return alone * secsPerNode + Math.max(0, soakSeconds - elapsedSoakSeconds) + Math.max(overlapSecs, ...activeSecsLeft)
}

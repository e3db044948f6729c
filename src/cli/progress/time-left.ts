// Estimates the time left in a node-by-node (`rolling`) part from its finished nodes, or from the plan until there are
// any.
import type { TimestampedRunEvent } from '../../engine/events.ts'
import { estimateRollingSeconds, formatApproximateDuration, listRollingParts } from '../../plan/estimate.ts'
import type { NodeName, PartId, Plan, RollingPart } from '../../plan/types.ts'
import { getPartLabels } from './titles.ts'

interface RollingTimes {
  /** The start time of each node in progress, in milliseconds since the epoch. */
  readonly started: Map<NodeName, number>
  readonly failedNodes: Set<NodeName>
  /** Nodes whose work was already done. Their times are left out of the estimate. */
  readonly onlyChecked: Set<NodeName>
  /** Nodes on a second try, which may have had little left to do. */
  readonly retried: Set<NodeName>
  doneCount: number
  /** The number of nodes that were timed. `tookMs` is their total time. */
  timedCount: number
  tookMs: number
  slowestMs: number
  lastFinishedAt: number
  hasSoaked: boolean
}

export interface TimeLeftEstimator {
  handleEvent(event: TimestampedRunEvent): void
  /** Returns text like `2 of 12 done, about 40 min left`. */
  formatProgress(rolling: RollingPart, now: number): string
  /** Returns text like `about 40 min left`, or undefined if there is no estimate yet or no node is left. */
  formatTimeLeft(rolling: RollingPart, now: number): string | undefined
  /** Returns the average time per node in seconds, or undefined if none was timed. */
  measured(rolling: PartId): number | undefined
  /** Returns the seconds of the slowest node so far, or else the plan's estimate. */
  getSlowestSeconds(rolling: PartId): number
}

export function createTimeLeftEstimator(): TimeLeftEstimator {
  const rollings = new Map<PartId, RollingTimes>()
  const timesOf = (id: PartId): RollingTimes => {
    const nothing = { doneCount: 0, timedCount: 0, tookMs: 0, slowestMs: 0, lastFinishedAt: 0, hasSoaked: false }
    const times = rollings.get(id) ?? {
      started: new Map(),
      failedNodes: new Set(),
      onlyChecked: new Set(),
      retried: new Set(),
      ...nothing,
    }
    rollings.set(id, times)
    return times
  }

  let plan: Pick<Plan, 'stages' | 'estimates'> = { stages: [] }
  let titles: ReturnType<typeof getPartLabels> = new Map()
  const findEstimate = (id: PartId) => plan.estimates?.find(({ of }) => of === id)
  const measured = (id: PartId): number | undefined => {
    const times = rollings.get(id)
    return times && times.timedCount > 0 ? times.tookMs / times.timedCount / 1000 : undefined
  }

  const formatTimeLeft = (rolling: RollingPart, now: number): string | undefined => {
    const times = rollings.get(rolling.id)
    const laneSeconds = measured(rolling.id) ?? findEstimate(rolling.id)?.each
    const seconds = times && laneSeconds !== undefined ? secondsLeft(rolling, times, laneSeconds, now) : undefined
    if (seconds === undefined) return undefined
    const laterSeconds = listRollingParts(plan).reduce((sum, otherPart) => {
      const estimate = findEstimate(otherPart.id)
      return estimate && !rollings.has(otherPart.id) ? sum + estimateRollingSeconds(otherPart, estimate) : sum
    }, 0)
    const partText = formatApproximateDuration(seconds)
    const totalText = formatApproximateDuration(seconds + laterSeconds)
    return `${partText} left${totalText === partText ? '' : `, ${totalText.replace('about ', '')} in all`}`
  }

  return {
    formatTimeLeft,
    getSlowestSeconds: id => (rollings.get(id)?.slowestMs ?? 0) / 1000 || (findEstimate(id)?.each ?? 0),
    measured,
    formatProgress(rolling, now) {
      const doneText = `${rollings.get(rolling.id)?.doneCount ?? 0} of ${rolling.lanes.length} done`
      const timeLeft = formatTimeLeft(rolling, now)
      return timeLeft === undefined ? doneText : `${doneText}, ${timeLeft}`
    },
    handleEvent(event) {
      const eventTime = Date.parse(event.at)
      switch (event.event) {
        case 'run-started':
          plan = event.plan
          titles = getPartLabels(event.plan)
          return
        case 'step-finished': {
          const lane = titles.get(event.part)?.lane
          if (lane && event.found === 'in-place') timesOf(lane.rolling).onlyChecked.add(lane.node)
          return
        }
        case 'run-resumed':
          // Don't time nodes that were in progress during the pause: the wait would distort the estimate.
          for (const { started } of rollings.values()) started.clear()
          return
        case 'lane-started': {
          const times = timesOf(event.rolling)
          times.started.set(event.node, eventTime)
          if (times.failedNodes.delete(event.node)) times.retried.add(event.node)
          return
        }
        case 'lane-finished': {
          const times = timesOf(event.rolling)
          const startedAt = times.started.get(event.node)
          times.started.delete(event.node)
          times.doneCount++
          times.lastFinishedAt = eventTime
          if (startedAt === undefined || times.onlyChecked.has(event.node)) return
          times.timedCount++
          times.tookMs += eventTime - startedAt
          if (!times.retried.has(event.node)) times.slowestMs = Math.max(times.slowestMs, eventTime - startedAt)
          return
        }
        case 'lane-stopped': {
          const times = timesOf(event.rolling)
          times.started.delete(event.node)
          times.failedNodes.add(event.node)
          return
        }
        case 'node-dropped':
          for (const { id, lanes } of listRollingParts(plan)) {
            if (!lanes.some(({ node }) => node === event.node)) continue
            // Count a dropped node as failed, since neither needs more time.
            timesOf(id).started.delete(event.node)
            timesOf(id).failedNodes.add(event.node)
          }
          return
        case 'soaked':
          timesOf(event.rolling).hasSoaked = true
      }
    },
  }
}

function secondsLeft(part: RollingPart, times: RollingTimes, laneSeconds: number, now: number): number | undefined {
  const { lanes, atMost, canaries, soak } = part
  const remainingTimes = [...times.started.values()].map(startMs => Math.max(0, laneSeconds - (now - startMs) / 1000))
  const waiting = lanes.length - times.doneCount - times.failedNodes.size - remainingTimes.length
  if (waiting + remainingTimes.length <= 0) return undefined

  const canariesLeft = Math.max(0, Math.min(canaries, lanes.length) - times.doneCount)
  const alone = Math.max(0, canariesLeft - remainingTimes.length)
  const toSoak = canaries === 0 || times.hasSoaked || lanes.length <= canaries ? 0 : soak
  const soakedFor = canariesLeft > 0 ? 0 : (now - times.lastFinishedAt) / 1000
  const sideBySide = ((waiting - alone) * laneSeconds + remainingTimes.reduce((sum, left) => sum + left, 0)) / atMost
  return alone * laneSeconds + Math.max(0, toSoak - soakedFor) + Math.max(sideBySide, ...remainingTimes)
}

// Chooses the lane to start next, or waits until one can be chosen.

import { errorMessage } from '../base/errors.ts'
import { formatDuration } from '../base/text/durations.ts'
import type { Lane, NodeName, RollingPart } from '../plan/types.ts'
import type { ActiveLanes } from './active-lanes.ts'
import { awaitUnlessAborted, sleepUnlessAborted, startPollCountdown } from './countdown.ts'
import { getRunInfo, type RunDriver } from './driver.ts'
import type { RunStopReason } from './events.ts'
import { hasLaneBegun, hasLaneWorked } from './lane-progress.ts'
import { dropGoneNodesThrottled } from './membership.ts'
import { visitPlan } from './plan-parts.ts'
import type { LaneOverview, NextLaneChoice } from './ports.ts'
import type { RunState } from './state.ts'

/** Returns the node to start, a stop, or `thinkAgain` if a lane has ended in the meantime or nothing new may start. */
export async function chooseNextLane(
  driver: RunDriver,
  rolling: RollingPart,
  waitingNodes: readonly NodeName[],
  activeLanes: ActiveLanes,
): Promise<{ start: NodeName; reason: string } | { stop: RunStopReason } | { thinkAgain: true }> {
  const { ports, stopSignal } = driver
  const waitLimit = startPollCountdown(rolling.patience, ports.clock, stopSignal)
  let lastWaitReason: string | undefined

  for (;;) {
    const laneOverview = lanesOf(activeLanes, waitingNodes)
    const { underWay } = laneOverview
    const laneChoiceResult = await waitLimit.ask(() => choose(driver, rolling, laneOverview)).catch(toWaitChoice)
    if (!laneChoiceResult || driver.stopSignal.aborted) return { thinkAgain: true }
    const { value: choice } = laneChoiceResult
    if ('start' in choice) return choice

    if (await dropGoneNodesThrottled(driver, underWay.length === 0 && waitLimit.isOver())) return { thinkAgain: true }
    if (choice.wait !== lastWaitReason) driver.emit({ event: 'waiting', part: rolling.id, text: choice.wait })
    lastWaitReason = choice.wait
    if (underWay.length > 0) {
      const sleepAbortController = new AbortController()
      await awaitUnlessAborted(
        Promise.race([activeLanes.laneEnded.promise, pauseFor(driver, rolling, sleepAbortController.signal)]),
        stopSignal,
      )
      sleepAbortController.abort()
      return { thinkAgain: true }
    }
    const remedyField = choice.suggestion !== undefined && { suggestion: choice.suggestion }
    if (waitLimit.isOver())
      return { stop: { part: rolling.id, why: 'gate', reason: describeNoChoice(rolling, choice.wait), ...remedyField } }
    await waitLimit.wait()
  }
}

/**
 * Returns true if the node may still start, by choosing the next lane again. The order `as-listed` counts the nodes that
 * are down. By rank, the node may have become a leader, which matters until its first step.
 */
export async function isStillNodesTurn(
  driver: RunDriver,
  rollingPart: RollingPart,
  lane: Lane,
  activeLanes: ActiveLanes,
): Promise<boolean> {
  const { node } = lane
  // While a failed node is half done, no waiting node is chosen. So a waiting node must not displace this one either.
  const retried = new Set([node, ...activeLanes.toRetry.map(retry => retry.node)])
  const isRanked =
    rollingPart.order === 'by-rank' &&
    !rollingPart.lanes.some(other => retried.has(other.node) && hasLaneBegun(driver.state, other))
  const rivals = isRanked ? activeLanes.waitingNodes : []
  if (rollingPart.order !== 'as-listed' && rivals.length === 0) return true
  const countdown = startPollCountdown({ ...rollingPart.patience, within: 0 }, driver.ports.clock, driver.stopSignal)
  const underWay = [...activeLanes.underWay].filter(peer => peer !== node)
  const lanes = { ...lanesOf(activeLanes, [node, ...rivals]), underWay }
  const choice = (await countdown.ask(() => choose(driver, rollingPart, lanes)).catch(toWaitChoice))?.value
  return choice !== undefined && 'start' in choice && choice.start === node
}

/** The part of the overview that does not follow from the run's state. */
type Lanes = Pick<LaneOverview, 'candidates' | 'underWay' | 'failedNodes'>

const lanesOf = ({ underWay, failedLanes, toRetry }: ActiveLanes, waitingNodes: readonly NodeName[]): Lanes => ({
  candidates: waitingNodes,
  underWay: [...underWay],
  failedNodes: [...failedLanes, ...toRetry].map(({ node }) => node),
})

async function choose(driver: RunDriver, part: RollingPart, overview: Lanes): Promise<NextLaneChoice> {
  const { ports, state } = driver
  const nextLaneChoice = await ports.choose(
    part,
    {
      ...overview,
      listBegun: () => listBegunLanes(state, part),
      droppedNodes: state.dropped,
      hasVerified: checkType => hasVerified(state, checkType),
      run: getRunInfo(driver),
    },
    ports.ctx,
  )
  if ('start' in nextLaneChoice && !overview.candidates.includes(nextLaneChoice.start))
    return { wait: `${nextLaneChoice.start} was chosen, but is not waiting` }
  return nextLaneChoice
}

const listBegunLanes = (runState: RunState, { id: partId, lanes }: RollingPart): readonly NodeName[] =>
  lanes
    .filter(({ node }) => ['under-way', 'stopped'].includes(runState.rollings.get(partId)?.lanes.get(node)?.is ?? ''))
    .filter(lane => hasLaneWorked(runState, lane))
    .map(({ node }) => node)

function hasVerified({ plan, gates: gateStates }: RunState, checkType: string): boolean {
  const wasHealthyPerGate: boolean[] = []
  visitPlan(plan, {
    gate({ id, check }) {
      const gateState = check.type === checkType ? gateStates.get(id) : undefined
      if (gateState?.is === 'passed') wasHealthyPerGate.push(gateState.verdict?.passed === true)
    },
  })
  return wasHealthyPerGate.length > 0 && !wasHealthyPerGate.includes(false)
}

function toWaitChoice(error: unknown): { value: NextLaneChoice } {
  return { value: { wait: `can't choose the next node: ${errorMessage(error)}` } }
}

function pauseFor({ ports }: RunDriver, { patience }: RollingPart, cancelSleepSignal: AbortSignal): Promise<void> {
  return sleepUnlessAborted(ports.clock, Math.max(patience.every, 1) * 1000, cancelSleepSignal)
}

function describeNoChoice({ title, patience }: RollingPart, waitReason: string): string {
  return `${title}: the next node can't start: ${waitReason}${patience.within === 0 ? '' : ` (waited ${formatDuration(patience.within)})`}`
}

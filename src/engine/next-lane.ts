// Chooses the lane to start next, or waits until one can be chosen.

import { errorMessage } from '../base/errors.ts'
import { formatTimeLimit } from '../plan/format-time-limit.ts'
import type { NodeName, RollingPart } from '../plan/types.ts'
import type { ActiveLanes } from './active-lanes.ts'
import { awaitUnlessAborted, sleepUnlessAborted, startPollCountdown } from './countdown.ts'
import type { RunDriver } from './driver.ts'
import type { RunStopReason } from './events.ts'
import { dropGoneNodesThrottled } from './membership.ts'
import { visitPlan } from './plan-parts.ts'
import type { LaneOverview, NextLaneChoice } from './ports.ts'
import type { RunState } from './state.ts'
import { hasLaneBegun } from './window.ts'

/** Returns the node to start, a stop, or `thinkAgain` if a lane has ended in the meantime or nothing new may start. */
export async function chooseNextLane(
  driver: RunDriver,
  part: RollingPart,
  waitingNodes: readonly NodeName[],
  activeLanes: ActiveLanes,
): Promise<{ start: NodeName; reason: string } | { stop: RunStopReason } | { thinkAgain: true }> {
  const { ports, stopSignal } = driver
  const countdown = startPollCountdown(part.patience, ports.clock, stopSignal)
  let lastWaitText: string | undefined

  for (;;) {
    const laneOverview = lanesOf(activeLanes, waitingNodes)
    const { underWay } = laneOverview
    const pollResult = await countdown.ask(() => choose(driver, part, laneOverview)).catch(toWaitChoice)
    if (!pollResult || driver.stopSignal.aborted) return { thinkAgain: true }
    const { value } = pollResult
    if ('start' in value) return value

    if (await dropGoneNodesThrottled(driver, underWay.length === 0 && countdown.isOver())) return { thinkAgain: true }
    if (value.wait !== lastWaitText) driver.emit({ event: 'waiting', part: part.id, text: value.wait })
    lastWaitText = value.wait
    if (underWay.length > 0) {
      const pauseController = new AbortController()
      await awaitUnlessAborted(
        Promise.race([activeLanes.laneEnded.promise, pauseFor(driver, part, pauseController.signal)]),
        stopSignal,
      )
      pauseController.abort()
      return { thinkAgain: true }
    }
    const remedyField = value.remedy !== undefined && { remedy: value.remedy }
    if (countdown.isOver())
      return { stop: { part: part.id, why: 'gate', reason: describeNoChoice(part, value.wait), ...remedyField } }
    await countdown.wait()
  }
}

/**
 * Returns true if the node may still start, by choosing the next lane again. This matters only for the order
 * `as-listed`, the only one that counts the nodes that are down.
 */
export async function isStillNodesTurn(
  driver: RunDriver,
  rollingPart: RollingPart,
  node: NodeName,
  activeLanes: ActiveLanes,
): Promise<boolean> {
  if (rollingPart.order !== 'as-listed') return true
  const countdown = startPollCountdown({ ...rollingPart.patience, within: 0 }, driver.ports.clock, driver.stopSignal)
  const lanes = { ...lanesOf(activeLanes, [node]), underWay: [...activeLanes.underWay].filter(peer => peer !== node) }
  const choice = await countdown.ask(() => choose(driver, rollingPart, lanes)).catch(toWaitChoice)
  return choice !== undefined && 'start' in choice.value
}

const lanesOf = ({ underWay, failedLanes, toRetry }: ActiveLanes, candidates: readonly NodeName[]): LaneOverview => ({
  candidates,
  underWay: [...underWay],
  failedNodes: [...failedLanes, ...toRetry].map(({ node }) => node),
})

async function choose({ ports, state }: RunDriver, part: RollingPart, overview: LaneOverview): Promise<NextLaneChoice> {
  const choice = await ports.choose(
    part,
    {
      ...overview,
      listBegun: () => listBegunLanes(state, part),
      droppedNodes: state.dropped,
      hasVerified: checkType => hasVerified(state, checkType),
    },
    ports.ctx,
  )
  if ('start' in choice && !overview.candidates.includes(choice.start))
    return { wait: `${choice.start} was chosen, but is not waiting` }
  return choice
}

const listBegunLanes = (state: RunState, { id, lanes }: RollingPart): readonly NodeName[] =>
  lanes
    .filter(({ node }) => ['under-way', 'stopped'].includes(state.rollings.get(id)?.lanes.get(node)?.is ?? ''))
    .filter(({ node, parts }) => hasLaneBegun(state, { node, parts: parts.filter(part => !('isHook' in part)) }))
    .map(({ node }) => node)

function hasVerified({ plan, gates }: RunState, checkType: string): boolean {
  const gateResults: boolean[] = []
  visitPlan(plan, {
    gate({ id, check }) {
      const gateState = check.ask === checkType ? gates.get(id) : undefined
      if (gateState?.is === 'passed') gateResults.push(gateState.verdict?.well === true)
    },
  })
  return gateResults.length > 0 && !gateResults.includes(false)
}

function toWaitChoice(error: unknown): { value: NextLaneChoice } {
  return { value: { wait: `can't choose the next node: ${errorMessage(error)}` } }
}

function pauseFor({ ports }: RunDriver, { patience }: RollingPart, signal: AbortSignal): Promise<void> {
  return sleepUnlessAborted(ports.clock, Math.max(patience.every, 1) * 1000, signal)
}

function describeNoChoice({ title, patience }: RollingPart, waitReason: string): string {
  return `${title}: the next node can't start: ${waitReason}${patience.within === 0 ? '' : ` (waited ${formatTimeLimit(patience.within)})`}`
}

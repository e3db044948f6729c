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

/** Returns the node to start, a stop, or `thinkAgain` if a lane has ended in the meantime or nothing new may start. */
export async function chooseNextLane(
  driver: RunDriver,
  rolling: RollingPart,
  waitingNodes: readonly NodeName[],
  activeLanes: ActiveLanes,
): Promise<{ start: NodeName; because: string } | { stop: RunStopReason } | { thinkAgain: true }> {
  const { ports, stopping } = driver
  const countdown = startPollCountdown(rolling.patience, ports.clock, stopping)
  let lastSaid: string | undefined

  for (;;) {
    const lanes = lanesOf(activeLanes, waitingNodes)
    const { underWay } = lanes
    const choice = await countdown.ask(() => choose(driver, rolling, lanes)).catch(toWaitChoice)
    if (!choice || driver.stopping.aborted) return { thinkAgain: true }
    const { got } = choice
    if ('start' in got) return got

    if (await dropGoneNodesThrottled(driver, underWay.length === 0 && countdown.isOver())) return { thinkAgain: true }
    if (got.wait !== lastSaid) driver.emit({ event: 'waiting', part: rolling.id, text: got.wait })
    lastSaid = got.wait
    if (underWay.length > 0) {
      const controller = new AbortController()
      await awaitUnlessAborted(
        Promise.race([activeLanes.laneEnded.promise, pauseFor(driver, rolling, controller.signal)]),
        stopping,
      )
      controller.abort()
      return { thinkAgain: true }
    }
    const remedyField = got.remedy !== undefined && { remedy: got.remedy }
    if (countdown.isOver())
      return { stop: { part: rolling.id, why: 'gate', reason: describeNoChoice(rolling, got.wait), ...remedyField } }
    await countdown.wait()
  }
}

/**
 * Returns true if the node may still start, by choosing the next lane again. This matters only for the order
 * `as-listed`, the only one that counts the nodes that are down.
 */
export async function isStillNodesTurn(
  driver: RunDriver,
  rolling: RollingPart,
  node: NodeName,
  activeLanes: ActiveLanes,
): Promise<boolean> {
  if (rolling.order !== 'as-listed') return true
  const countdown = startPollCountdown({ ...rolling.patience, within: 0 }, driver.ports.clock, driver.stopping)
  const lanes = { ...lanesOf(activeLanes, [node]), underWay: [...activeLanes.underWay].filter(other => other !== node) }
  const choice = await countdown.ask(() => choose(driver, rolling, lanes)).catch(toWaitChoice)
  return choice !== undefined && 'start' in choice.got
}

const lanesOf = ({ underWay, stopped, toRetry }: ActiveLanes, waiting: readonly NodeName[]): LaneOverview => ({
  waiting,
  underWay: [...underWay],
  stopped: [...stopped, ...toRetry].map(({ node }) => node),
})

async function choose({ ports, state }: RunDriver, rolling: RollingPart, lanes: LaneOverview): Promise<NextLaneChoice> {
  const choice = await ports.choose(
    rolling,
    { ...lanes, dropped: state.dropped, hasVerified: checkType => hasVerified(state, checkType) },
    ports.ctx,
  )
  if ('start' in choice && !lanes.waiting.includes(choice.start))
    return { wait: `${choice.start} was chosen, but is not waiting` }
  return choice
}

function hasVerified({ plan, gates }: RunState, checkType: string): boolean {
  const gateResults: boolean[] = []
  visitPlan(plan, {
    gate({ id, check }) {
      const gate = check.ask === checkType ? gates.get(id) : undefined
      if (gate?.is === 'passed') gateResults.push(gate.verdict?.well === true)
    },
  })
  return gateResults.length > 0 && !gateResults.includes(false)
}

function toWaitChoice(error: unknown): { got: NextLaneChoice } {
  return { got: { wait: `can't choose the next node: ${errorMessage(error)}` } }
}

function pauseFor({ ports }: RunDriver, { patience }: RollingPart, signal: AbortSignal): Promise<void> {
  return sleepUnlessAborted(ports.clock, Math.max(patience.every, 1) * 1000, signal)
}

function describeNoChoice({ title, patience }: RollingPart, reason: string): string {
  return `${title}: the next node can't start: ${reason}${patience.within === 0 ? '' : ` (waited ${formatTimeLimit(patience.within)})`}`
}

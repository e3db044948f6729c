// Runs a `rolling` part: canaries one at a time, a soak, then several lanes at once.

import { formatDuration } from '../base/text/durations.ts'
import type { Lane, NodeName, RollingPart } from '../plan/types.ts'
import { getWidth } from '../plan/width.ts'
import type { ActiveLanes } from './active-lanes.ts'
import { isBlockedByFailures, isCanaryPhase } from './budget.ts'
import { sleepUnlessAborted } from './countdown.ts'
import type { RunDriver } from './driver.ts'
import type { RunStopReason } from './events.ts'
import { watchGate } from './gate.ts'
import { runLane } from './lane.ts'
import { hasLaneBegun, hasLaneWorked } from './lane-progress.ts'
import { chooseNextLane } from './next-lane.ts'
import { findPlannedStop } from './planned-stop.ts'
import { getPartOrThrow, type RollingState, type RunState } from './state.ts'
import { findWindowStop } from './window.ts'

/**
 * Runs a `rolling` part node by node, and returns why it stopped, or `undefined` if all lanes are done. Lanes that an
 * earlier process started go first.
 */
export async function runRollingPart(driver: RunDriver, rollingPart: RollingPart): Promise<RunStopReason | undefined> {
  const rollingState = getPartOrThrow(driver.state.rollings, rollingPart.id)
  const lanesByNode = new Map(rollingPart.lanes.map(lane => [lane.node, lane]))
  const getLane = (node: NodeName): Lane => getPartOrThrow(lanesByNode, node)
  const { resumedNodes, toRetry, waitingNodes } = buildLaneQueues(rollingPart, driver.state)
  const activeLanes: ActiveLanes = {
    underWay: new Set(),
    failedLanes: [],
    toRetry,
    waitingNodes,
    laneEnded: Promise.withResolvers(),
  }
  let noNextLaneStopReason: RunStopReason | undefined

  const startLane = (node: NodeName, startReason?: string): void => {
    activeLanes.underWay.add(node)
    runLane(driver, rollingPart, getLane(node), startReason, activeLanes).then(() => {
      activeLanes.underWay.delete(node)
      activeLanes.laneEnded.resolve()
      activeLanes.laneEnded = Promise.withResolvers()
    })
  }
  const isAllowed = (node?: NodeName): boolean =>
    !isBlockedByFailures(driver.state, rollingPart, node === undefined ? undefined : getLane(node), activeLanes)
  const listRetries = (): readonly NodeName[] => toRetry.map(({ node }) => node).filter(isAllowed)
  const hasQueuedLane = (): boolean =>
    resumedNodes.some(isAllowed) || listRetries().length > 0 || (waitingNodes.length > 0 && isAllowed())
  let seenDroppedNodeCount = driver.state.dropped.size
  const removeDroppedNodes = (): void => {
    if (seenDroppedNodeCount === driver.state.dropped.size) return
    seenDroppedNodeCount = driver.state.dropped.size
    const isInRun = (node: NodeName) => !driver.state.dropped.has(node)
    for (const nodeQueue of [resumedNodes, waitingNodes]) keepOnly(nodeQueue, isInRun)
    for (const laneQueue of [toRetry, activeLanes.failedLanes])
      keepOnly<{ readonly node: NodeName }>(laneQueue, ({ node }) => isInRun(node))
  }
  const mayStartLane = (): boolean =>
    !activeLanes.haltReason &&
    !activeLanes.laneError &&
    !noNextLaneStopReason &&
    !driver.stopSignal.aborted &&
    hasQueuedLane()

  for (;;) {
    removeDroppedNodes()
    if (activeLanes.underWay.size === 0 && !mayStartLane()) break
    const awaitsPlannedStop = findPlannedStop(driver.state, 'canaries', rollingPart.id) !== undefined
    const width = getWidth(rollingPart, rollingState.changedNodes.length)
    const maxParallelLanes = awaitsPlannedStop || isCanaryPhase(rollingPart, rollingState) ? 1 : width
    if (!mayStartLane() || activeLanes.underWay.size >= maxParallelLanes) {
      await activeLanes.laneEnded.promise
      continue
    }
    const resumedNode = resumedNodes.find(isAllowed)
    if (resumedNode) {
      keepOnly(resumedNodes, node => node !== resumedNode)
      startLane(resumedNode)
      continue
    }
    const plannedStop = mustSoak(rollingPart, rollingState) ? undefined : findCanaryStop(rollingPart, driver.state)
    if (plannedStop && !listRetries().some(node => hasLaneBegun(driver.state, getLane(node)))) {
      noNextLaneStopReason = plannedStop
      continue
    }
    const timeWindowStopReason = findWindowStop(driver, rollingPart)
    const retryableNodes = listRetries().filter(
      node => !timeWindowStopReason || hasLaneBegun(driver.state, getLane(node)),
    )
    const isNodeHalfDone = retryableNodes.some(node => hasLaneBegun(driver.state, getLane(node)))
    if (timeWindowStopReason && retryableNodes.length === 0) {
      // A lane that is under way may have to wait and be chosen again.
      if (activeLanes.underWay.size > 0) await activeLanes.laneEnded.promise
      else noNextLaneStopReason = getHalfDoneStop(rollingPart, driver.state) ?? timeWindowStopReason
      continue
    }
    if (mustSoak(rollingPart, rollingState) && !isNodeHalfDone) {
      if (activeLanes.underWay.size > 0) await activeLanes.laneEnded.promise
      else noNextLaneStopReason = await soak(driver, rollingPart)
      continue
    }
    // Retry failed lanes before new ones. A retry takes its node down again, so the chooser must approve it too. Offer
    // it all failed lanes, since the others may be waiting for one whose node is down.
    const isRanked = rollingPart.order === 'by-rank' && !isNodeHalfDone
    const candidateNodes =
      retryableNodes.length > 0 ? [...retryableNodes, ...(isRanked ? waitingNodes : [])] : waitingNodes
    const nextLaneChoice = await chooseNextLane(driver, rollingPart, candidateNodes, activeLanes)
    if ('start' in nextLaneChoice && mayStartLane() && isAllowed(nextLaneChoice.start)) {
      const retriedLane = toRetry.find(({ node }) => node === nextLaneChoice.start)
      if (retriedLane) toRetry.splice(toRetry.indexOf(retriedLane), 1)
      else waitingNodes.splice(waitingNodes.indexOf(nextLaneChoice.start), 1)
      startLane(nextLaneChoice.start, retriedLane ? retriedLane.reason : nextLaneChoice.reason)
    } else if ('stop' in nextLaneChoice) noNextLaneStopReason = nextLaneChoice.stop
  }

  if (activeLanes.laneError) throw activeLanes.laneError.error
  return (
    driver.halted(rollingPart.id) ??
    activeLanes.haltReason ??
    getFailureStop(rollingPart, activeLanes) ??
    noNextLaneStopReason ??
    getHeldNodesStop(rollingPart, driver.state) ??
    findCanaryStop(rollingPart, driver.state)
  )
}

function keepOnly<T>(list: T[], shouldKeep: (item: T) => boolean): void {
  for (let index = list.length - 1; index >= 0; index--) if (!shouldKeep(list[index] as T)) list.splice(index, 1)
}

/** Sorts the unfinished lanes into queues. A hold excludes waiting and failed lanes, but not those in progress. */
function buildLaneQueues({ id, lanes }: RollingPart, state: RunState) {
  const rollingState = getPartOrThrow(state.rollings, id)
  const underWay: Lane[] = []
  const retryLanes: ActiveLanes['toRetry'] = []
  const waitingNodes: NodeName[] = []
  for (const { node, parts } of lanes) {
    const lane = getPartOrThrow(rollingState.lanes, node)
    if (lane.is === 'finished' || lane.is === 'dropped') continue
    if (lane.is === 'under-way') underWay.push({ node, parts })
    else if (state.held.has(node)) continue
    else if (lane.is === 'stopped') retryLanes.push({ node, reason: `second try; it had failed: ${lane.stop.reason}` })
    else waitingNodes.push(node)
  }
  // A node that may be down goes before one that is untouched.
  underWay.sort((a, b) => Number(hasLaneWorked(state, b)) - Number(hasLaneWorked(state, a)))
  return { resumedNodes: underWay.map(({ node }) => node), toRetry: retryLanes, waitingNodes }
}

function mustSoak(rollingPart: RollingPart, rollout: RollingState): boolean {
  return rollingPart.canaries > 0 && rollingPart.soak > 0 && !rollout.hasSoaked && !isCanaryPhase(rollingPart, rollout)
}

/** Where the plan has no canaries, the first node that was changed is one. */
function findCanaryStop(rollingPart: RollingPart, state: RunState): RunStopReason | undefined {
  const rollout = getPartOrThrow(state.rollings, rollingPart.id)
  const areDone = rollout.changedNodes.length > 0 && !isCanaryPhase(rollingPart, rollout)
  return areDone ? findPlannedStop(state, 'canaries', rollingPart.id) : undefined
}

async function soak(driver: RunDriver, { id, soak, soakGate }: RollingPart): Promise<RunStopReason | undefined> {
  const text = `${soakGate ? 'watching the canaries' : 'waiting'} for ${formatDuration(soak)} before the others follow`
  driver.emit({ event: 'waiting', part: id, text })
  const stopReason = soakGate && (await watchGate(driver, soakGate, soak))
  if (!soakGate) await sleepUnlessAborted(driver.ports.clock, soak * 1000, driver.stopSignal)
  if (!stopReason && !driver.stopSignal.aborted) await driver.record({ event: 'soaked', rolling: id })
  return stopReason
}

function getFailureStop({ budget, lanes }: RollingPart, { failedLanes }: ActiveLanes): RunStopReason | undefined {
  const [firstFailedLane] = failedLanes
  if (!firstFailedLane) return undefined
  if (budget.failures === 0 || failedLanes.length <= budget.failures) return firstFailedLane.stop
  const failedNodesText = failedLanes.map(({ node }) => node).join(', ')
  const overBudgetMessage = `${failedLanes.length} of ${lanes.length} nodes failed (${failedNodesText}), and at most ${budget.failures} may. The first failure: ${firstFailedLane.stop.reason}`
  return { ...firstFailedLane.stop, why: 'budget', reason: overBudgetMessage }
}

function getHeldNodesStop({ id }: RollingPart, { rollings: rollingStates, held }: RunState): RunStopReason | undefined {
  const { lanes: laneStates } = getPartOrThrow(rollingStates, id)
  const unfinishedHolds = [...held].filter(([node]) => laneStates.has(node) && laneStates.get(node)?.is !== 'finished')
  if (unfinishedHolds.length === 0) return undefined
  const holdTexts = unfinishedHolds.map(([heldNode, { by, reason }]) => `${heldNode} is on hold by ${by}: ${reason}`)
  return { part: id, why: 'gate', reason: `all other nodes are done, but ${holdTexts.join('; ')}` }
}

/** A pause for the window promises that every node serves, which one that was put on hold halfway may not. */
function getHalfDoneStop({ id: rollingId, lanes }: RollingPart, runState: RunState): RunStopReason | undefined {
  const laneStates = getPartOrThrow(runState.rollings, rollingId).lanes
  const lane = lanes.find(lane => laneStates.get(lane.node)?.is === 'stopped' && hasLaneBegun(runState, lane))
  return lane && { part: rollingId, why: 'gate', reason: `the window is over, and ${lane.node} is on hold, half done` }
}

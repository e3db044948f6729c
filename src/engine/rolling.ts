// Runs a `rolling` part: canaries one at a time, a soak, then several lanes at once.

import { formatTimeLimit } from '../plan/format-time-limit.ts'
import type { NodeName, RollingPart } from '../plan/types.ts'
import type { ActiveLanes } from './active-lanes.ts'
import { sleepUnlessAborted } from './countdown.ts'
import type { RunDriver } from './driver.ts'
import type { RunStopReason } from './events.ts'
import { runLane } from './lane.ts'
import { chooseNextLane } from './next-lane.ts'
import { getPartOrThrow, type RollingState, type RunState } from './state.ts'
import { findWindowStop, hasLaneBegun } from './window.ts'

/**
 * Runs a `rolling` part node by node, and returns why it stopped, or `undefined` if all lanes are done. Lanes that an
 * earlier process started go first.
 */
export async function runRollingPart(driver: RunDriver, rollingPart: RollingPart): Promise<RunStopReason | undefined> {
  const state = getPartOrThrow(driver.state.rollings, rollingPart.id)
  const lanes = new Map(rollingPart.lanes.map(lane => [lane.node, lane]))
  const { underWay, toRetry, waiting } = buildLaneQueues(rollingPart, state, driver.state.held)
  const activeLanes: ActiveLanes = { underWay: new Set(), failedLanes: [], toRetry, laneEnded: Promise.withResolvers() }
  let notChosen: RunStopReason | undefined

  const start = (node: NodeName, reason?: string): void => {
    const lane = getPartOrThrow(lanes, node)
    const isCanary = isCanaryPhase(rollingPart, state)
    activeLanes.underWay.add(node)
    runLane(driver, rollingPart, lane, reason, activeLanes, isCanary).then(() => {
      activeLanes.underWay.delete(node)
      activeLanes.laneEnded.resolve()
      activeLanes.laneEnded = Promise.withResolvers()
    })
  }
  const countRemaining = (): number => underWay.length + toRetry.length + waiting.length
  let dropsSeen = driver.state.dropped.size
  const removeDropped = (): void => {
    if (dropsSeen === driver.state.dropped.size) return
    dropsSeen = driver.state.dropped.size
    const isInRun = (node: NodeName) => !driver.state.dropped.has(node)
    for (const nodes of [underWay, waiting]) keepOnly(nodes, isInRun)
    for (const lanes of [toRetry, activeLanes.failedLanes])
      keepOnly<{ readonly node: NodeName }>(lanes, ({ node }) => isInRun(node))
  }
  const mayStart = (): boolean =>
    !activeLanes.haltReason &&
    !activeLanes.failure &&
    !notChosen &&
    !driver.stopSignal.aborted &&
    !isOverBudget(rollingPart, activeLanes)

  for (;;) {
    removeDropped()
    if (activeLanes.underWay.size === 0 && !(mayStart() && countRemaining() > 0)) break
    const window = isCanaryPhase(rollingPart, state) ? 1 : rollingPart.atMost
    if (!mayStart() || activeLanes.underWay.size >= window || countRemaining() === 0) {
      await activeLanes.laneEnded.promise
      continue
    }
    const startedNode = underWay.shift()
    if (startedNode) {
      start(startedNode)
      continue
    }
    const windowStop = findWindowStop(driver, rollingPart)
    const retries = toRetry
      .map(({ node }) => node)
      .filter(node => !windowStop || hasLaneBegun(driver.state, getPartOrThrow(lanes, node)))
    if (windowStop && retries.length === 0) {
      // A lane that is under way may yet ask for another turn.
      if (activeLanes.underWay.size > 0) await activeLanes.laneEnded.promise
      else notChosen = getHalfDoneStop(rollingPart, driver.state) ?? windowStop
      continue
    }
    if (mustSoak(rollingPart, state)) {
      if (activeLanes.underWay.size > 0) await activeLanes.laneEnded.promise
      else await soak(driver, rollingPart)
      continue
    }
    // Retry failed lanes before new ones. A retry takes its node down again, so the chooser must approve it too. Offer
    // it all failed lanes, since the others may be waiting for one whose node is down.
    const candidates = retries.length > 0 ? retries : waiting
    const choice = await chooseNextLane(driver, rollingPart, candidates, activeLanes)
    if ('start' in choice && mayStart()) {
      const retry = toRetry.find(({ node }) => node === choice.start)
      if (retry) toRetry.splice(toRetry.indexOf(retry), 1)
      else waiting.splice(waiting.indexOf(choice.start), 1)
      start(choice.start, retry ? retry.reason : choice.reason)
    } else if ('stop' in choice) notChosen = choice.stop
  }

  if (activeLanes.failure) throw activeLanes.failure.error
  return (
    driver.halted(rollingPart.id) ??
    activeLanes.haltReason ??
    getFailureStop(rollingPart, activeLanes) ??
    notChosen ??
    getHeldNodesStop(rollingPart, driver.state)
  )
}

function keepOnly<T>(list: T[], shouldKeep: (item: T) => boolean): void {
  for (let index = list.length - 1; index >= 0; index--) if (!shouldKeep(list[index] as T)) list.splice(index, 1)
}

/** Sorts the unfinished lanes into queues. A hold excludes waiting and failed lanes, but not those in progress. */
function buildLaneQueues(
  { lanes }: RollingPart,
  state: RollingState,
  heldNodes: ReadonlyMap<NodeName, { readonly by: string; readonly reason: string }>,
) {
  const underWay: NodeName[] = []
  const toRetry: ActiveLanes['toRetry'] = []
  const candidates: NodeName[] = []
  for (const { node } of lanes) {
    const lane = getPartOrThrow(state.lanes, node)
    if (lane.is === 'finished' || lane.is === 'dropped') continue
    if (lane.is === 'under-way') underWay.push(node)
    else if (heldNodes.has(node)) continue
    else if (lane.is === 'stopped') toRetry.push({ node, reason: `second try; it had failed: ${lane.stop.reason}` })
    else candidates.push(node)
  }
  return { underWay, toRetry, waiting: candidates }
}

/**
 * Returns true while too few canaries have finished. Nodes that needed no work don't count, since they prove nothing.
 */
function isCanaryPhase({ canaries, lanes }: RollingPart, { doneCount, skippedCount, dropped }: RollingState): boolean {
  return doneCount - skippedCount < canaries && doneCount + dropped < lanes.length
}

function mustSoak(rollingPart: RollingPart, state: RollingState): boolean {
  return rollingPart.canaries > 0 && rollingPart.soak > 0 && !state.hasSoaked && !isCanaryPhase(rollingPart, state)
}

async function soak(driver: RunDriver, { id: part, soak }: RollingPart): Promise<void> {
  driver.emit({
    event: 'waiting',
    part,
    text: `the canaries are healthy; watching them for ${formatTimeLimit(soak)} before the others follow`,
  })
  await sleepUnlessAborted(driver.ports.clock, soak * 1000, driver.stopSignal)
  if (!driver.stopSignal.aborted) await driver.record({ event: 'soaked', rolling: part })
}

/** Returns true if more lanes have failed than the failure budget allows, or if a canary or a hook has failed. */
function isOverBudget({ budget, lanes }: RollingPart, { failedLanes }: ActiveLanes): boolean {
  const isAtHook = (node: NodeName, { part: id }: RunStopReason) =>
    lanes.find(lane => lane.node === node)?.parts.some(part => part.id === id && 'isHook' in part)
  return (
    failedLanes.length > budget.failures || failedLanes.some(({ canary, node, stop }) => canary || isAtHook(node, stop))
  )
}

function getFailureStop({ budget, lanes }: RollingPart, { failedLanes }: ActiveLanes): RunStopReason | undefined {
  const [firstFailure] = failedLanes
  if (!firstFailure) return undefined
  if (budget.failures === 0 || failedLanes.length <= budget.failures) return firstFailure.stop
  const names = failedLanes.map(({ node }) => node).join(', ')
  const reason = `${failedLanes.length} of ${lanes.length} nodes failed (${names}), and at most ${budget.failures} may. The first failure: ${firstFailure.stop.reason}`
  return { ...firstFailure.stop, why: 'budget', reason }
}

function getHeldNodesStop({ id }: RollingPart, { rollings, held }: RunState): RunStopReason | undefined {
  const { lanes } = getPartOrThrow(rollings, id)
  const heldNodes = [...held].filter(([node]) => lanes.has(node) && lanes.get(node)?.is !== 'finished')
  if (heldNodes.length === 0) return undefined
  const holdTexts = heldNodes.map(([node, { by, reason }]) => `${node} is on hold by ${by}: ${reason}`)
  return { part: id, why: 'gate', reason: `all other nodes are done, but ${holdTexts.join('; ')}` }
}

/** A pause for the window promises that every node serves, which one that was put on hold halfway may not. */
function getHalfDoneStop({ id, lanes }: RollingPart, state: RunState): RunStopReason | undefined {
  const laneStates = getPartOrThrow(state.rollings, id).lanes
  const lane = lanes.find(lane => laneStates.get(lane.node)?.is === 'stopped' && hasLaneBegun(state, lane))
  return lane && { part: id, why: 'gate', reason: `the window is over, and ${lane.node} is on hold, half done` }
}

// Runs a `rolling` part: canaries one at a time, a soak, then several lanes at once.
import { sayTime } from '../plan/say-time.ts'
import type { NodeName, Rolling } from '../plan/types.ts'
import type { ActiveLanes } from './active-lanes.ts'
import { pause } from './countdown.ts'
import type { Drive } from './driver.ts'
import type { Stop } from './events.ts'
import { runLane } from './lane.ts'
import { nextLane } from './next-lane.ts'
import { inPlan, type RollingState, type RunState } from './state.ts'

/** Returns `undefined` if all lanes are done. Lanes that an earlier process started go first. */
export async function runRolling(drive: Drive, rolling: Rolling): Promise<Stop | undefined> {
  const state = inPlan(drive.state.rollings, rolling.id)
  const lanes = new Map(rolling.lanes.map(lane => [lane.node, lane]))
  const { underWay, toRetry, waiting } = queues(rolling, state, drive.state.held)
  const going: ActiveLanes = { underWay: new Set(), stopped: [], toRetry, laneEnded: Promise.withResolvers() }
  let notChosen: Stop | undefined

  const start = (node: NodeName, because?: string): void => {
    const lane = inPlan(lanes, node)
    const canary = isCanaryTime(rolling, state)
    going.underWay.add(node)
    runLane(drive, rolling, lane, because, going, canary).then(() => {
      going.underWay.delete(node)
      going.laneEnded.resolve()
      going.laneEnded = Promise.withResolvers()
    })
  }
  const left = (): number => underWay.length + toRetry.length + waiting.length
  let dropsSeen = drive.state.dropped.size
  const removeDropped = (): void => {
    if (dropsSeen === drive.state.dropped.size) return
    dropsSeen = drive.state.dropped.size
    const stays = (node: NodeName) => !drive.state.dropped.has(node)
    for (const nodes of [underWay, waiting]) keepOnly(nodes, stays)
    for (const lanes of [toRetry, going.stopped])
      keepOnly<{ readonly node: NodeName }>(lanes, ({ node }) => stays(node))
  }
  const mayStart = (): boolean =>
    !going.halted && !going.thrown && !notChosen && !drive.stopping.aborted && !isOverBudget(rolling, going)

  for (;;) {
    removeDropped()
    if (going.underWay.size === 0 && !(mayStart() && left() > 0)) break
    const window = isCanaryTime(rolling, state) ? 1 : rolling.atMost
    if (!mayStart() || going.underWay.size >= window || left() === 0) {
      await going.laneEnded.promise
      continue
    }
    const begun = underWay.shift()
    if (begun) {
      start(begun)
      continue
    }
    if (mustSoak(rolling, state)) {
      if (going.underWay.size > 0) await going.laneEnded.promise
      else await soak(drive, rolling)
      continue
    }
    // Retry failed lanes before new ones. A retry takes its node down again, so the chooser must approve it too. Offer
    // it all failed lanes, since the others may be waiting for one whose node is down.
    const candidates = toRetry.length > 0 ? toRetry.map(({ node }) => node) : waiting
    const choice = await nextLane(drive, rolling, candidates, going)
    if ('start' in choice && mayStart()) {
      const again = toRetry.find(({ node }) => node === choice.start)
      if (again) toRetry.splice(toRetry.indexOf(again), 1)
      else waiting.splice(waiting.indexOf(choice.start), 1)
      start(choice.start, again ? again.because : choice.because)
    } else if ('stop' in choice) notChosen = choice.stop
  }

  if (going.thrown) throw going.thrown.error
  return (
    drive.halted(rolling.id) ?? going.halted ?? stopOf(rolling, going) ?? notChosen ?? notBegun(rolling, drive.state)
  )
}

function keepOnly<T>(list: T[], stays: (item: T) => boolean): void {
  for (let at = list.length - 1; at >= 0; at--) if (!stays(list[at] as T)) list.splice(at, 1)
}

/** Sorts the unfinished lanes into queues. A hold excludes waiting and failed lanes, but not those in progress. */
function queues(
  { lanes }: Rolling,
  state: RollingState,
  heldNodes: ReadonlyMap<NodeName, { readonly by: string; readonly reason: string }>,
) {
  const underWay: NodeName[] = []
  const toRetry: ActiveLanes['toRetry'] = []
  const waiting: NodeName[] = []
  for (const { node } of lanes) {
    const lane = inPlan(state.lanes, node)
    if (lane.is === 'finished' || lane.is === 'dropped') continue
    if (lane.is === 'under-way') underWay.push(node)
    else if (heldNodes.has(node)) continue
    else if (lane.is === 'stopped') toRetry.push({ node, because: `second try; it had failed: ${lane.stop.reason}` })
    else waiting.push(node)
  }
  return { underWay, toRetry, waiting }
}

/** Nodes that needed no work don't count as canaries, since they prove nothing. */
function isCanaryTime({ canaries, lanes }: Rolling, { finished, skipped, dropped }: RollingState): boolean {
  return finished - skipped < canaries && finished + dropped < lanes.length
}

function mustSoak(rolling: Rolling, state: RollingState): boolean {
  return rolling.canaries > 0 && rolling.soak > 0 && !state.soaked && !isCanaryTime(rolling, state)
}

async function soak(drive: Drive, { id: part, soak }: Rolling): Promise<void> {
  drive.tell({
    event: 'waiting',
    part,
    text: `the canaries are healthy; watching them for ${sayTime(soak)} before the others follow`,
  })
  await pause(drive.ports.clock, soak * 1000, drive.stopping)
  if (!drive.stopping.aborted) await drive.record({ event: 'soaked', rolling: part })
}

/** A failed canary ends the `rolling`, whatever the failure budget allows. */
function isOverBudget({ budget }: Rolling, { stopped }: ActiveLanes): boolean {
  return stopped.length > budget.failures || stopped.some(({ canary }) => canary)
}

function stopOf({ budget, lanes }: Rolling, { stopped }: ActiveLanes): Stop | undefined {
  const [first] = stopped
  if (!first) return undefined
  if (budget.failures === 0 || stopped.length <= budget.failures) return first.stop
  const names = stopped.map(({ node }) => node).join(', ')
  const reason = `${stopped.length} of ${lanes.length} nodes failed (${names}), and at most ${budget.failures} may. The first failure: ${first.stop.reason}`
  return { ...first.stop, why: 'budget', reason }
}

function notBegun({ id }: Rolling, { rollings, held }: RunState): Stop | undefined {
  const { lanes } = inPlan(rollings, id)
  const left = [...held].filter(([node]) => lanes.has(node) && lanes.get(node)?.is !== 'finished')
  if (left.length === 0) return undefined
  const holds = left.map(([node, { by, reason }]) => `${node} is on hold by ${by}: ${reason}`)
  return { part: id, why: 'gate', reason: `all other nodes are done, but ${holds.join('; ')}` }
}

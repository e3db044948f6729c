// Chooses the lane to start next, or waits until one can be chosen.
import { because } from '../base/errors.ts'
import { sayTime } from '../plan/say-time.ts'
import type { NodeName, Rolling } from '../plan/types.ts'
import type { ActiveLanes } from './active-lanes.ts'
import { pause, startCountdown, unlessAborted } from './countdown.ts'
import type { Drive } from './driver.ts'
import type { Stop } from './events.ts'
import { dropWhileWaiting } from './membership.ts'
import { visitPlan } from './plan-parts.ts'
import type { Choice, Lanes } from './ports.ts'
import type { RunState } from './state.ts'

/** Returns the node to start, a stop, or `thinkAgain` if a lane has ended in the meantime or nothing new may start. */
export async function nextLane(
  drive: Drive,
  rolling: Rolling,
  waiting: readonly NodeName[],
  going: ActiveLanes,
): Promise<{ start: NodeName; because: string } | { stop: Stop } | { thinkAgain: true }> {
  const { ports, stopping } = drive
  const patience = startCountdown(rolling.patience, ports.clock, stopping)
  let lastSaid: string | undefined

  for (;;) {
    const lanes = lanesOf(going, waiting)
    const { underWay } = lanes
    const choice = await patience.ask(() => choose(drive, rolling, lanes)).catch(notChosen)
    if (!choice || drive.stopping.aborted) return { thinkAgain: true }
    const { got } = choice
    if ('start' in got) return got

    if (await dropWhileWaiting(drive, underWay.length === 0 && patience.isOver())) return { thinkAgain: true }
    if (got.wait !== lastSaid) drive.tell({ event: 'waiting', part: rolling.id, text: got.wait })
    lastSaid = got.wait
    if (underWay.length > 0) {
      const ended = new AbortController()
      await unlessAborted(Promise.race([going.laneEnded.promise, pauseFor(drive, rolling, ended.signal)]), stopping)
      ended.abort()
      return { thinkAgain: true }
    }
    const remedy = got.remedy !== undefined && { remedy: got.remedy }
    if (patience.isOver())
      return { stop: { part: rolling.id, why: 'gate', reason: unchosen(rolling, got.wait), ...remedy } }
    await patience.wait()
  }
}

/**
 * Asks the chooser again. This matters only for the order `as-listed`, the only one that counts the nodes that are
 * down.
 */
export async function isStillItsTurn(
  drive: Drive,
  rolling: Rolling,
  node: NodeName,
  going: ActiveLanes,
): Promise<boolean> {
  if (rolling.order !== 'as-listed') return true
  const patience = startCountdown({ ...rolling.patience, within: 0 }, drive.ports.clock, drive.stopping)
  const lanes = { ...lanesOf(going, [node]), underWay: [...going.underWay].filter(other => other !== node) }
  const choice = await patience.ask(() => choose(drive, rolling, lanes)).catch(notChosen)
  return choice !== undefined && 'start' in choice.got
}

const lanesOf = ({ underWay, stopped, toRetry }: ActiveLanes, waiting: readonly NodeName[]): Lanes => ({
  waiting,
  underWay: [...underWay],
  stopped: [...stopped, ...toRetry].map(({ node }) => node),
})

async function choose({ ports, state }: Drive, rolling: Rolling, lanes: Lanes): Promise<Choice> {
  const choice = await ports.choose(
    rolling,
    { ...lanes, dropped: state.dropped, hasVerified: ask => hasVerified(state, ask) },
    ports.world,
  )
  if ('start' in choice && !lanes.waiting.includes(choice.start))
    return { wait: `${choice.start} was chosen, but is not waiting` }
  return choice
}

function hasVerified({ plan, gates }: RunState, ask: string): boolean {
  const passed: boolean[] = []
  visitPlan(plan, {
    gate({ id, check }) {
      const gate = check.ask === ask ? gates.get(id) : undefined
      if (gate?.is === 'passed') passed.push(gate.verdict?.well === true)
    },
  })
  return passed.length > 0 && !passed.includes(false)
}

function notChosen(error: unknown): { got: Choice } {
  return { got: { wait: `can't choose the next node: ${because(error)}` } }
}

function pauseFor({ ports }: Drive, { patience }: Rolling, signal: AbortSignal): Promise<void> {
  return pause(ports.clock, Math.max(patience.every, 1) * 1000, signal)
}

function unchosen({ title, patience }: Rolling, reason: string): string {
  return `${title}: the next node can't start: ${reason}${patience.within === 0 ? '' : ` (waited ${sayTime(patience.within)})`}`
}

// Validates an operator's decisions about a paused run (override, resolve, hold, release) and turns them into events.
import type { NodeName, PartId } from '../plan/types.ts'
import { Refused } from './errors.ts'
import type { RunEvent } from './events.ts'
import { gateOf } from './plan-parts.ts'
import type { RunState } from './state.ts'

/** Returns the event for `run resume --override GATE`, which lets the gate pass once. Throws `RunRefusedError`. */
export function override(state: RunState, gate: PartId, by: string, reason: string): RunEvent {
  mustGoOn(state)
  const asked = gateOf(state.plan, gate)
  if (!asked) throw new Refused(`Run ${state.run} has no gate ${gate}.`, gatesAtHand(state))
  if (asked.noOverride !== undefined) throw new Refused(`${gate} can't be overridden: ${asked.noOverride}.`)
  return { event: 'overridden', part: gate, by, reason: mustSay(reason) }
}

export type Resolution = Extract<RunEvent, { event: 'resolved' }>['as']

/** Returns the event for `run resolve PART --as done|not-done|repair`. Throws `RunRefusedError`. */
export function resolve(state: RunState, step: PartId, as: Resolution, by: string, reason: string): RunEvent {
  mustGoOn(state)
  const stands = state.steps.get(step)
  if (!stands) throw new Refused(`Run ${state.run} has no step ${step}.`, ['see its steps:  dcosctl run show'])
  if (stands.is === 'finished') throw new Refused(`${step} is finished (${stands.evidence}); it needs no answer.`)
  if (stands.is === 'not-started')
    throw new Refused(`${step} has not started yet. Continue with \`dcosctl run resume\`.`)
  return { event: 'resolved', part: step, as, by, reason: mustSay(reason) }
}

/**
 * Returns the event for `run hold NODE`, which keeps the node's lane from starting until it is released. Throws
 * `RunRefusedError`.
 */
export function hold(state: RunState, node: NodeName, by: string, reason: string): RunEvent {
  mustGoOn(state)
  const lane = [...state.rollings.values()].flatMap(({ lanes }) => lanes.get(node) ?? [])[0]
  if (!lane) throw new Refused(`${node} is not a node of run ${state.run}.`, ['dcosctl run show'])
  if (lane.is === 'finished') throw new Refused(`${node} is already done, so it can't be put on hold.`)
  if (lane.is === 'dropped') throw new Refused(`${node} has left the run, so it can't be put on hold.`)
  if (lane.is === 'under-way')
    throw new Refused(`${node} was already started, so it can't be put on hold. \`dcosctl run resume\` finishes it.`)
  return { event: 'held', node, by, reason: mustSay(reason) }
}

/** Returns the event that ends a node's hold. Throws `RunRefusedError`. */
export function release(state: RunState, node: NodeName, by: string): RunEvent {
  mustGoOn(state)
  if (!state.held.has(node)) throw new Refused(`${node} is not on hold in run ${state.run}.`)
  return { event: 'released', node, by }
}

function mustGoOn({ run, status }: RunState): void {
  if (status.is !== 'running' && status.is !== 'paused')
    throw new Refused(`Run ${run} is ${status.is}; it can't be changed any more.`, ['see all runs:  dcosctl run list'])
}

function mustSay(reason: string): string {
  const said = reason.trim()
  if (said === '')
    throw new Refused('Give a reason, which is recorded in the journal.', ["add to the command:  --reason '…'"])
  return said
}

function gatesAtHand({ gates, plan }: RunState): string[] {
  return [...gates].flatMap(([id, { is }]) =>
    is === 'unwell' && gateOf(plan, id)?.noOverride === undefined ? [`--override ${id}`] : [],
  )
}

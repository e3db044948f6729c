// Validates an operator's decisions about a paused run (override, resolve, hold, release) and turns them into events.
import { suggest } from '../base/text/suggestion.ts'
import { findOverrideBan } from '../plan/override.ts'
import { listActions, type NodeName, type PartId } from '../plan/types.ts'
import { RunRefusedError } from './errors.ts'
import type { RunEvent } from './events.ts'
import { findGate } from './plan-parts.ts'
import type { RunState } from './state.ts'

/** Returns the event for `run resume --override GATE`, which accepts its last failures. Throws `RunRefusedError`. */
export function createOverrideGateEvent(state: RunState, gateId: PartId, userName: string, reason: string): RunEvent {
  assertUnfinished(state)
  const gate = findGate(state.plan, gateId)
  const hooks = listActions(state.plan).flatMap(action => ('hook' in action ? action.hook : []))
  const isWaiver = [...hooks, ...Object.keys(state.plan.hooks ?? {})].some(hook => gateId === `hooks.${hook}`)
  if (!gate && !isWaiver) throw new RunRefusedError(`Run ${state.run} has no gate ${gateId}.`, suggestOverrides(state))
  const ban = findOverrideBan(gate, state.gates.get(gateId)?.verdict)
  if (ban) throw new RunRefusedError(`${gateId} can't be overridden: ${ban}.`)
  return { event: 'overridden', part: gateId, by: userName, reason: requireReason(reason) }
}

export type StepResolution = Extract<RunEvent, { event: 'resolved' }>['as']

/** Returns the event for `run resolve PART --as done|not-done|repair`. Throws `RunRefusedError`. */
export function createResolveStepEvent(
  runState: RunState,
  stepId: PartId,
  resolution: StepResolution,
  operatorName: string,
  operatorReason: string,
): RunEvent {
  assertUnfinished(runState)
  const stepState = runState.steps.get(stepId)
  if (!stepState)
    throw new RunRefusedError(`Run ${runState.run} has no step ${stepId}.`, [suggest`see its steps:  dcosctl run show`])
  if (stepState.is === 'finished')
    throw new RunRefusedError(`${stepId} is finished (${stepState.evidence}); it needs no answer.`)
  if (stepState.is === 'not-started')
    throw new RunRefusedError(`${stepId} has not started yet. Continue with \`dcosctl run resume\`.`)
  return { event: 'resolved', part: stepId, as: resolution, by: operatorName, reason: requireReason(operatorReason) }
}

/**
 * Returns the event for `run hold NODE`, which keeps the node's lane from starting until it is released. Throws
 * `RunRefusedError`.
 */
export function createHoldNodeEvent(state: RunState, node: NodeName, operatorName: string, reason: string): RunEvent {
  assertUnfinished(state)
  const laneState = [...state.rollings.values()].flatMap(({ lanes }) => lanes.get(node) ?? [])[0]
  if (!laneState) throw new RunRefusedError(`${node} is not a node of run ${state.run}.`, ['dcosctl run show'])
  if (laneState.is === 'finished') throw new RunRefusedError(`${node} is already done, so it can't be put on hold.`)
  if (laneState.is === 'dropped') throw new RunRefusedError(`${node} has left the run, so it can't be put on hold.`)
  if (laneState.is === 'under-way')
    throw new RunRefusedError(
      `${node} was already started, so it can't be put on hold. \`dcosctl run resume\` finishes it.`,
    )
  return { event: 'held', node, by: operatorName, reason: requireReason(reason) }
}

/** Returns the event that ends a node's hold. Throws `RunRefusedError`. */
export function createReleaseNodeHoldEvent(runState: RunState, node: NodeName, operatorName: string): RunEvent {
  assertUnfinished(runState)
  if (!runState.held.has(node)) throw new RunRefusedError(`${node} is not on hold in run ${runState.run}.`)
  return { event: 'released', node, by: operatorName }
}

function assertUnfinished({ run, status }: RunState): void {
  if (status.is !== 'running' && status.is !== 'paused')
    throw new RunRefusedError(`Run ${run} is ${status.is}; it can't be changed any more.`, [
      suggest`see all runs:  dcosctl run list`,
    ])
}

function requireReason(operatorReason: string): string {
  const trimmedReason = operatorReason.trim()
  if (trimmedReason === '')
    throw new RunRefusedError('Give a reason, which is recorded in the journal.', [
      suggest`add to the command:  --reason '…'`,
    ])
  return trimmedReason
}

function suggestOverrides({ gates: gateStates, plan }: RunState): string[] {
  return [...gateStates].flatMap(([gateId, { is: status, verdict }]) =>
    status === 'unwell' && !findOverrideBan(findGate(plan, gateId), verdict) ? [`--override ${gateId}`] : [],
  )
}

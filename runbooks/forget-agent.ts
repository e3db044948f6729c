// Marks a lost agent gone in Mesos, so that it no longer counts as unreachable.

import type { Action } from '../src/plan/actions.ts'
import { gate, nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { toPlanNotes } from '../src/plan/notes.ts'
import type { GateTiming } from '../src/plan/types.ts'
import type { BasePlanOptions } from './common.ts'
import { mesosRegistryWritableGates } from './gates.ts'

export interface ForgetAgentOptions extends BasePlanOptions {
  readonly masters: readonly string[]
  readonly goneAction: Extract<Action, { type: 'mark-agent-gone' }>
  /** True if a new Mesos leader is still waiting for the agent to re-register. */
  readonly isAwaitedByMesos: boolean
  readonly timing: GateTiming
}

/**
 * How long to wait for Mesos to give up on the agent. Mesos' agent_reregister_timeout is ten minutes in DC/OS, and
 * can't be less.
 */
const reregisterWaitSeconds = 15 * 60

export function buildForgetAgentPlan(options: ForgetAgentOptions): DcosPlan {
  const { cluster, masters, goneAction, isAwaitedByMesos, notes, accepted, timing } = options
  const notAwaitedGate = gate(
    'not-awaited',
    'Mesos no longer waits for the agent',
    { type: 'agent-not-awaited', id: goneAction.id },
    { ...timing, within: reregisterWaitSeconds, steady: 0 },
  )
  return {
    format: 1,
    runbook: 'forget-agent',
    // Take only the reading lock, which keeps out other short runs: an upgrade may be paused because of this agent.
    lock: 'reading',
    onFailure: 'end',
    cluster,
    title: `Remove agent ${goneAction.id} from ${cluster.name}`,
    notes: toPlanNotes(notes),
    accepted,
    stages: nonEmptyStages(
      stage('preflight', 'Check that Mesos can save the change', [
        ...mesosRegistryWritableGates(masters, timing),
        ...(isAwaitedByMesos ? [notAwaitedGate] : []),
      ]),
      stage('forget', 'Mark the agent gone', [step('mark-gone', `Mark ${goneAction.id} gone in Mesos`, goneAction)]),
    ),
  }
}

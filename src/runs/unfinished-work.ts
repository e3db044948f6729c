// Says what an unfinished reinstallation, upgrade or recovery leaves behind, and how to go on without its run.

import { emptyMachineAcceptFlagValue } from '../../runbooks/reinstall.ts'
import { type Suggestion, shell, suggest } from '../base/text/suggestion.ts'
import { oldInstallDir } from '../cluster/dcos/install-script.ts'
import type { RunState } from '../engine/state.ts'
import { loseNewerDataRisk } from '../operations/recover/acceptances.ts'
import { describeHeldServices } from '../operations/recover/outcome.ts'
import { type Action, actionSchema } from '../plan/actions.ts'
import { omitFalse } from '../plan/builders.ts'
import { formatAcceptFlags } from '../plan/format-accepted.ts'
import { isAccepted, listTopLevelSteps } from '../plan/types.ts'
import { listNodesOutOfService } from './rollout/outcome.ts'

export interface UnfinishedWork {
  readonly state: string
  /** A command that finishes the work without resuming the run. */
  readonly suggestion: Suggestion
}

export const listUnfinishedWork = (state: RunState): readonly UnfinishedWork[] => [
  ...describeUnfinishedReinstall(state),
  ...describeUnservedBundle(state),
  ...describeUnfinishedRecovery(state),
  ...listNodesOutOfService(state),
]

function describeUnfinishedRecovery(state: RunState): readonly UnfinishedWork[] {
  const heldServicesText = describeHeldServices(state)
  // Without it, a new recovery would take the data of a failed upgrade for a survivor's.
  const acceptFlags = formatAcceptFlags(state.plan.accepted.filter(({ what }) => what === loseNewerDataRisk))
  return heldServicesText === undefined
    ? []
    : [{ state: heldServicesText, suggestion: suggest`start a new recovery:  dcosctl recover BACKUP ${acceptFlags}` }]
}

function findStepByAction({ plan, steps }: RunState, actionName: Action['do']) {
  const step = listTopLevelSteps(plan).find(candidate => candidate.action.do === actionName)
  const stepStatus = step && steps.get(step.id)?.is
  return {
    action: actionSchema.safeParse(step?.action).data,
    hasBegun: stepStatus !== undefined && stepStatus !== 'not-started',
    isOpen: stepStatus !== undefined && stepStatus !== 'finished',
  }
}

/**
 * Describes what an unfinished reinstall leaves behind, and how to finish it. The old installation is never put back,
 * since it is the reason for the reinstall.
 */
function describeUnfinishedReinstall(state: RunState): readonly UnfinishedWork[] {
  const installStep = findStepByAction(state, 'install-node')
  if (installStep.action?.do !== 'install-node') return []
  const { node, role } = installStep.action
  const wasEmptyMachine = isAccepted(state.plan.accepted, emptyMachineAcceptFlagValue)
  const retryCommand = omitFalse(
    shell`dcosctl node reinstall ${node}`,
    wasEmptyMachine && role !== 'master' && shell`--agent ${role === 'slave' ? 'private' : 'public'}`,
    wasEmptyMachine && shell`--accept ${emptyMachineAcceptFlagValue} --reason '…'`,
  )
  const downWarning = {
    state: `The installation has not finished: expect DC/OS on ${node} to be down. Any old programs that it moved are in ${oldInstallDir}/${state.run}.* there.`,
    suggestion: suggest`install it again:  ${retryCommand}`,
  }
  const drainWarning = {
    state: `${node} gets no new tasks until it is activated.`,
    suggestion: suggest`once it is back:  dcosctl node activate ${node}`,
  }
  return [
    ...(installStep.hasBegun && installStep.isOpen ? [downWarning] : []),
    ...(findStepByAction(state, 'drain-agent').hasBegun && findStepByAction(state, 'activate-agent').isOpen
      ? [drainWarning]
      : []),
  ]
}

function describeUnservedBundle(state: RunState): readonly UnfinishedWork[] {
  const [masterRollout] = state.rollings.values()
  const areMastersUpgraded = masterRollout && [...masterRollout.lanes.values()].every(({ is }) => is === 'finished')
  if (!areMastersUpgraded || !findStepByAction(state, 'serve-bundle').isOpen) return []
  const suggestion = suggest`serve the one that the masters run:  dcosctl upgrade finish`
  return [{ state: 'New nodes may still get the old bundle.', suggestion }]
}

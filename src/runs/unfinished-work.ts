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
  const heldText = describeHeldServices(state)
  // Without it, a new recovery would take the data of a failed upgrade for a survivor's.
  const goesBack = formatAcceptFlags(state.plan.accepted.filter(({ what }) => what === loseNewerDataRisk))
  return heldText === undefined
    ? []
    : [{ state: heldText, suggestion: suggest`start a new recovery:  dcosctl recover BACKUP ${goesBack}` }]
}

function findStepByAction({ plan, steps }: RunState, actionName: Action['do']) {
  const step = listTopLevelSteps(plan).find(candidate => candidate.action.do === actionName)
  const status = step && steps.get(step.id)?.is
  return {
    action: actionSchema.safeParse(step?.action).data,
    hasBegun: status !== undefined && status !== 'not-started',
    isOpen: status !== undefined && status !== 'finished',
  }
}

/**
 * Describes what an unfinished reinstall leaves behind, and how to finish it. The old installation is never put back,
 * since it is the reason for the reinstall.
 */
function describeUnfinishedReinstall(state: RunState): readonly UnfinishedWork[] {
  const install = findStepByAction(state, 'install-node')
  if (install.action?.do !== 'install-node') return []
  const { node, role } = install.action
  const wasEmpty = isAccepted(state.plan.accepted, emptyMachineAcceptFlagValue)
  const retryCommand = omitFalse(
    shell`dcosctl node reinstall ${node}`,
    wasEmpty && role !== 'master' && shell`--agent ${role === 'slave' ? 'private' : 'public'}`,
    wasEmpty && shell`--accept ${emptyMachineAcceptFlagValue} --reason '…'`,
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
    ...(install.hasBegun && install.isOpen ? [downWarning] : []),
    ...(findStepByAction(state, 'drain-agent').hasBegun && findStepByAction(state, 'activate-agent').isOpen
      ? [drainWarning]
      : []),
  ]
}

function describeUnservedBundle(state: RunState): readonly UnfinishedWork[] {
  const [masters] = state.rollings.values()
  const areUpgraded = masters && [...masters.lanes.values()].every(({ is }) => is === 'finished')
  if (!areUpgraded || !findStepByAction(state, 'serve-bundle').isOpen) return []
  const suggestion = suggest`serve the one that the masters run:  dcosctl upgrade finish`
  return [{ state: 'New nodes may still get the old bundle.', suggestion }]
}

// Says what an unfinished reinstallation, upgrade or recovery leaves behind, and how to go on without its run.

import { emptyMachineAcceptFlagValue } from '../../../runbooks/reinstall.ts'
import type { ActionableProblem } from '../../base/findings.ts'
import { formatShortList } from '../../base/text/format.ts'
import { shell, suggest } from '../../base/text/suggestion.ts'
import { oldInstallDir } from '../../cluster/dcos/install-script.ts'
import type { RunState } from '../../engine/state.ts'
import { loseNewerDataRisk } from '../../operations/recover/acceptances.ts'
import { describeHeldServices, nameBackupOfRecovery } from '../../operations/recover/outcome.ts'
import { listDeactivatedForVolumes } from '../../operations/restore/outcome.ts'
import { type Action, actionSchema } from '../../plan/actions.ts'
import { omitFalse } from '../../plan/builders.ts'
import { listRollouts } from '../../plan/estimate.ts'
import { isVoter } from '../../plan/facts/server-list.ts'
import { formatAcceptFlags } from '../../plan/format-accepted.ts'
import { endNewerTasksRisk } from '../../plan/risks.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import { isAccepted, listOwnSteps, listTopLevelSteps, type NodeName } from '../../plan/types.ts'
import { listNodesOutOfService } from '../rollout/outcome.ts'
import { hasDrainBegun } from '../rollout/progress.ts'

/** Each suggestion is a command that finishes the work without resuming the run. */
export const listUnfinishedWork = (
  runState: RunState,
  deactivatedNodes?: readonly NodeName[],
): readonly ActionableProblem[] => [
  ...describeUnfinishedReinstall(runState, deactivatedNodes),
  ...describeUnservedBundle(runState),
  ...describeUnlistedServers(runState),
  ...describeUnfinishedRecovery(runState),
  ...listDeactivatedForVolumes(runState).map(({ node }) => ({
    message: `${node} stays deactivated, and gets no new tasks.`,
    suggestion: suggest`activate it; that is refused if a volume would be destroyed:  dcosctl node activate ${node}`,
  })),
  ...listNodesOutOfService(runState, deactivatedNodes),
  ...describeUnfinishedDrain(runState, deactivatedNodes),
]

/** A finished drain leaves its agents drained on purpose. */
function describeUnfinishedDrain(
  runState: RunState,
  deactivatedNodes?: readonly NodeName[],
): readonly ActionableProblem[] {
  if (runState.plan.runbook !== 'drain-agents') return []
  const lanes = listRollouts(runState.plan).flatMap(rollout => rollout.lanes)
  const drained = lanes
    .map(({ node }) => node)
    .filter(node => hasDrainBegun(runState, node) && (deactivatedNodes?.includes(node) ?? true))
  if (drained.length === 0) return []
  const suggestion = suggest`to give them tasks again:  dcosctl node activate ${drained}`
  return [{ message: `Drained: ${formatShortList(drained)}.`, suggestion }]
}

function describeUnfinishedRecovery(runState: RunState): readonly ActionableProblem[] {
  const heldServicesText = describeHeldServices(runState)
  // Without the first, a new recovery would take the data of a failed upgrade for a survivor's.
  const repeatedRisks = [loseNewerDataRisk, endNewerTasksRisk]
  const acceptFlags = formatAcceptFlags(runState.plan.accepted.filter(({ what }) => repeatedRisks.includes(what)))
  return heldServicesText === undefined
    ? []
    : [
        {
          message: heldServicesText,
          suggestion: suggest`start a new recovery:  dcosctl recover ${nameBackupOfRecovery(runState)} ${acceptFlags}`,
        },
      ]
}

/** A new server starts without a vote, and enters the cluster file once it has the data. */
function describeUnlistedServers({ plan, steps }: RunState): readonly ActionableProblem[] {
  if (!getRunbookTraits(plan).changesMembers) return []
  const actions = listTopLevelSteps(plan).map(({ id, action }) => ({
    ...actionSchema.parse(action),
    is: steps.get(id)?.is,
  }))
  const listedNodes = actions.flatMap(each =>
    each.type === 'edit-cluster-file' && each.is === 'finished' ? each.node : [],
  )
  return actions.flatMap(each => {
    if (each.type !== 'set-server-list' || !each.donor || each.is === 'not-started') return []
    if (isVoter(each.list, each.node) || listedNodes.includes(each.node)) return []
    return {
      message: `ZooKeeper may run on ${each.node} without a vote, under an id that the cluster file does not have. Until you stop it, checks and backups can't use ${each.node}.`,
      suggestion: `to begin again, stop ZooKeeper on ${each.node}, rename its version-2 folders, and repeat the command`,
    }
  })
}

function findStepByAction({ plan, steps: stepStates }: RunState, actionName: Action['type']) {
  const matchingStep = listOwnSteps(plan).find(planStep => planStep.action.type === actionName)
  const stepStatus = matchingStep && stepStates.get(matchingStep.id)?.is
  return {
    action: actionSchema.safeParse(matchingStep?.action).data,
    hasBegun: stepStatus !== undefined && stepStatus !== 'not-started',
    isUnfinished: stepStatus !== undefined && stepStatus !== 'finished',
  }
}

/**
 * Describes what an unfinished reinstall leaves behind, and how to finish it. The old installation is never put back,
 * since it is the reason for the reinstall.
 */
function describeUnfinishedReinstall(
  runState: RunState,
  deactivatedNodes?: readonly NodeName[],
): readonly ActionableProblem[] {
  const installStepProgress = findStepByAction(runState, 'install-node')
  if (installStepProgress.action?.type !== 'install-node') return []
  const { node, role } = installStepProgress.action
  const wasEmptyMachine = isAccepted(runState.plan.accepted, emptyMachineAcceptFlagValue)
  const reinstallCommandParts = omitFalse(
    shell`dcosctl node reinstall ${node}`,
    wasEmptyMachine && role !== 'master' && shell`--agent ${role === 'slave' ? 'private' : 'public'}`,
    wasEmptyMachine && shell`--accept ${emptyMachineAcceptFlagValue} --reason '…'`,
  )
  const downWarning = {
    message: `The installation has not finished: expect DC/OS on ${node} to be down. Any old programs that it moved are in ${oldInstallDir}/${runState.run}.* there.`,
    suggestion: suggest`install it again:  ${reinstallCommandParts}`,
  }
  const drainWarning = {
    message: `${node} gets no new tasks until it is activated.`,
    suggestion: suggest`once it is back:  dcosctl node activate ${node}`,
  }
  return [
    ...(installStepProgress.hasBegun && installStepProgress.isUnfinished ? [downWarning] : []),
    ...(findStepByAction(runState, 'drain-agent').hasBegun &&
    findStepByAction(runState, 'activate-agent').isUnfinished &&
    (deactivatedNodes?.includes(node) ?? true)
      ? [drainWarning]
      : []),
  ]
}

function describeUnservedBundle(runState: RunState): readonly ActionableProblem[] {
  const [masterProgress] = runState.rollings.values()
  const areMastersUpgraded = masterProgress && [...masterProgress.lanes.values()].every(({ is }) => is === 'finished')
  if (!areMastersUpgraded || !findStepByAction(runState, 'serve-bundle').isUnfinished) return []
  const suggestion = suggest`unless you go back to the old version, serve the new one:  dcosctl upgrade finish`
  return [{ message: 'New nodes may still get the old bundle.', suggestion }]
}

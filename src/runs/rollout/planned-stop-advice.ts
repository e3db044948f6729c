// Says at a planned stop what to look at, whether the way back is open, and how to go on or back. Pure.

import { formatShortList } from '../../base/text/format.ts'
import { type ShellCommand, type Suggestion, shell, suggest } from '../../base/text/suggestion.ts'
import type { RunState } from '../../engine/state.ts'
import { suggestRollback } from '../../operations/members/plan-rollback.ts'
import { loseNewerDataRisk } from '../../operations/recover/acceptances.ts'
import { omitFalse } from '../../plan/builders.ts'
import { listRollouts } from '../../plan/estimate.ts'
import { endNewerTasksRisk } from '../../plan/risks.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import { listActions, type PartId, type Plan } from '../../plan/types.ts'

interface PlannedStopAdvice {
  readonly state: readonly string[]
  readonly next: readonly Suggestion[]
}

export function describePlannedStop(runState: RunState, part: PartId): PlannedStopAdvice {
  const isAfterMasters = runState.plan.plannedStops?.some(stop => stop.part === part && stop.after === 'masters')
  const canaries = formatShortList(runState.rollings.get(part)?.changedNodes ?? [])
  const look = isAfterMasters
    ? 'deploy an app with your usual tools, look at your dashboards, and run:'
    : `look at ${canaries} and what runs there in your dashboards, and run:`
  const wayBack = describeWayBack(runState)
  return {
    state: wayBack.state,
    next: [suggest`${look}  dcosctl check`, suggest`continue if all is well:  dcosctl run resume`, ...wayBack.next],
  }
}

function describeWayBack(runState: RunState): PlannedStopAdvice {
  const { plan, run, rollings } = runState
  const rollback = suggestRollback(runState)
  if (rollback) return { state: ['The way back is open.'], next: [rollback] }
  const giveUp = suggest`or leave the other nodes as they are:  dcosctl run abandon --reason '…'`
  if (!getRunbookTraits(plan).mastersGoTogether)
    return { state: ["dcosctl can't undo what this run has done."], next: [giveUp] }
  const [masters = [], agents = []] = listRollouts(plan).map(({ lanes }) => lanes.map(({ node }) => node))
  const wasUpgradedBefore = (node: string): boolean => plan.alreadyUpgraded?.includes(node) === true
  const newAgents = [...agents.filter(wasUpgradedBefore), ...(rollings.get('agents')?.changedNodes ?? [])]
  if (newAgents.length > 0)
    return {
      state: [`The way back is closed, since the new version is on ${formatShortList(newAgents)}.`],
      next: [giveUp],
    }
  const hasOwnBackup = !masters.some(wasUpgradedBefore)
  return {
    state: [
      `The way back is open until an agent is upgraded. It loses all changes since ${hasOwnBackup ? 'this run began' : 'the backup that the earlier upgrade took first, which `dcosctl run list` shows as the name of that run'}, and ends the tasks that have started since.`,
    ],
    next: [
      suggest`or go back, in two steps. First end this run:  dcosctl run abandon --reason '…'`,
      suggest`second, return the masters to the old version:  ${buildReturnOfMasters(plan, hasOwnBackup ? run : 'BACKUP')}`,
    ],
  }
}

/** Returns the command that takes the masters back to the version in a backup from before the upgrade. */
export function buildReturnOfMasters(plan: Plan, backup: string): ShellCommand {
  const isEncrypted = listActions(plan).some(action => 'encryption' in action && action.encryption !== 'none')
  // Tasks start all the time, so a command without these flags would be refused after the run was abandoned.
  const flags = omitFalse(
    isEncrypted && shell`--age-identity FILE`,
    shell`--keep-volumes --accept ${loseNewerDataRisk} --accept ${endNewerTasksRisk} --reason '…'`,
  )
  return shell`dcosctl recover ${backup} ${flags}`
}

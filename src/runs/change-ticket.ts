// Prints what a change ticket needs beside a saved plan: its author, time and checksum, and the commands that undo it.

import { shellQuoteIfNeeded } from '../base/text/shell-quote.ts'
import { addOperatorFlags, type ShellCommand, shell, toFlags } from '../base/text/suggestion.ts'
import { defaultWrapColumns, wrapText } from '../base/text/wrap.ts'
import { buildRestoreOfSavedApps, findSaveApps } from '../operations/restore/save-apps.ts'
import { findBackupFirst, getFlagsToOpenBackup } from '../operations/restore/way-back.ts'
import { stopsOnlyCopy } from '../operations/restore/zookeeper/only-in-memory.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { listRollouts } from '../plan/estimate.ts'
import { getRunbookTraits } from '../plan/runbooks.ts'
import { getNameOfBackupBeforeRestore } from '../store/manifest.ts'
import { buildReturnOfMasters } from './rollout/planned-stop-advice.ts'

interface SavedPlanDetails {
  readonly path: string
  readonly sha256: string
  readonly madeBy: string
  readonly madeAt: Date
}

/** A run gets its name when it starts. */
const runPlaceholder = 'RUN'

export function formatTicketDetails(plan: DcosPlan, { path, sha256, madeBy, madeAt }: SavedPlanDetails): string {
  const time = `${madeAt.toISOString().slice(0, 19).replace('T', ' ')} UTC`
  return [
    '',
    ...wrapText(`Made by ${madeBy} on ${time}.`, defaultWrapColumns),
    'SHA-256 of the saved plan:',
    `${sha256}  ${shellQuoteIfNeeded(path)}`,
    ...formatWayBack(listWayBackCommands(plan)),
    '',
  ].join('\n')
}

function formatWayBack(commands: readonly ShellCommand[]): readonly string[] {
  if (commands.length === 0) return []

  const lines = commands.map(command => `  ${addOperatorFlags(command)}`)
  const namesRun = commands.some(({ args }) => args.some(arg => arg.startsWith(runPlaceholder)))
  const runText = namesRun ? ` (${runPlaceholder} is the name of the run)` : ''
  return ['', `To go back, within the limits under "Way back"${runText}:`, ...lines]
}

/** Returns the commands in their order. There are none if the plan's summary knows no way back by dcosctl. */
function listWayBackCommands(plan: DcosPlan): readonly ShellCommand[] {
  const backUp = findBackupFirst(plan)?.action
  if (backUp?.back) {
    const backup = getNameOfBackupBeforeRestore(runPlaceholder)
    return [shell`dcosctl restore ${backup} ${toFlags(backUp.back)} ${getFlagsToOpenBackup(plan, backUp)}`]
  }

  const saveApps = findSaveApps(plan)?.action
  if (saveApps?.store) return [buildRestoreOfSavedApps(runPlaceholder, saveApps)]

  const { keepsZookeeperData, changesSettings, mastersGoTogether } = getRunbookTraits(plan)
  const keepsOldPrograms = plan.madeFrom?.command === 'upgrade-ensemble' && plan.madeFrom.archive !== null
  const keepsOldData = keepsZookeeperData && !stopsOnlyCopy(plan)
  if (keepsOldData || changesSettings || keepsOldPrograms) return [shell`dcosctl run rollback ${runPlaceholder}`]

  return mastersGoTogether ? listCommandsToUndoUpgrade(plan) : []
}

function listCommandsToUndoUpgrade(plan: DcosPlan): readonly ShellCommand[] {
  const [masters = [], agents = []] = listRollouts(plan).map(({ lanes }) => lanes.map(({ node }) => node))
  const isUpgraded = (node: string): boolean => plan.alreadyUpgraded?.includes(node) === true
  if (agents.some(isUpgraded) || masters.every(isUpgraded)) return []

  const backup = masters.some(isUpgraded) ? 'BACKUP' : runPlaceholder
  return [shell`dcosctl run abandon --reason '…'`, buildReturnOfMasters(plan, backup)]
}

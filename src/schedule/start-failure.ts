// Finds out why a scheduled backup does not start. Such a backup records nothing and notifies nobody.

import { userInfo } from 'node:os'
import { exitCodes, truncateMessage } from '../base/errors.ts'
import type { ActionableProblem } from '../base/findings.ts'
import { changeSuggestedCommand, prefixSuggestion, suggest } from '../base/text/suggestion.ts'
import { lookUpAccount } from './account.ts'
import { quoteShellCommand } from './command-line.ts'
import { getScheduleUnitName, parseScheduleEnvironment } from './files.ts'
import type { InstalledSchedule } from './installed.ts'
import type { ScheduleMetadata } from './managed-file.ts'
import { runShellAsAccount } from './rehearse.ts'
import { readUnitLastRun } from './systemctl.ts'

export async function findWhyScheduledBackupCannotStart(
  schedule: InstalledSchedule,
  scheduleMetadata: ScheduleMetadata,
): Promise<ActionableProblem | undefined> {
  const [trialStartProblem, systemdUnitFailure] = await Promise.all([
    tryStart(schedule, scheduleMetadata),
    schedule.system === 'systemd' ? findUnitFailure(scheduleMetadata) : undefined,
  ])
  return trialStartProblem ?? systemdUnitFailure
}

const trialTimeoutMs = 20_000

/**
 * Test-starts the installed dcosctl the way the schedule does. It reads its cluster file, but contacts neither the
 * cluster nor the store.
 */
async function tryStart({ files }: InstalledSchedule, facts: ScheduleMetadata): Promise<ActionableProblem | undefined> {
  const [{ seen: firstFileState } = { seen: undefined }] = files
  const scheduleEnv = firstFileState?.kind === 'as-written' ? parseScheduleEnvironment(firstFileState.text) : {}
  const { uid: ownUid, username: ownUsername } = userInfo()
  if (scheduleEnv.PATH === undefined || (ownUid !== 0 && ownUsername !== facts.user)) return undefined
  const account = await lookUpAccount(facts.user, {}).catch(() => undefined)
  const reinstallSuggestion = suggest`install it again:  sudo dcosctl backup schedule --cron ${facts.cron}`
  if (!account)
    return {
      message: `its user ${facts.user} no longer exists`,
      suggestion: changeSuggestedCommand(reinstallSuggestion, reinstallArgs => [...reinstallArgs, '--user', 'NAME']),
    }
  const cliArgs = ['backup', 'schedule', '--plan', '--cron', facts.cron, '--user', facts.user, '--config', facts.config]
  const trialCommand = quoteShellCommand([facts.launcher, ...cliArgs])
  const testRun = await runShellAsAccount(account, trialCommand, scheduleEnv, trialTimeoutMs).catch(() => undefined)
  // Without setpriv, or on a busy host, the trial proves nothing.
  if (!testRun || testRun.exit === 0 || testRun.hasTimedOut || testRun.said.startsWith('setpriv:')) return undefined
  return {
    message: `the scheduled backup can't start: ${extractFirstError(testRun.said) ?? `exit ${testRun.exit}`}`,
    suggestion: prefixSuggestion('fix that, or ', reinstallSuggestion),
  }
}

/** dcosctl records backups that end with these exit codes itself. */
const recordedExits: readonly number[] = Object.values(exitCodes).flatMap(({ exit }) => (exit > 2 ? exit : []))

async function findUnitFailure({ cluster }: ScheduleMetadata): Promise<ActionableProblem | undefined> {
  const serviceUnit = `${getScheduleUnitName(cluster)}.service`
  const last = await readUnitLastRun(serviceUnit)
  if (!last || last.result === 'success' || (last.result === 'exit-code' && recordedExits.includes(last.exitStatus)))
    return undefined
  const resultText = last.result === 'exit-code' ? `exit ${last.exitStatus}` : last.result
  const firstError = extractFirstError(await last.output())
  return {
    message: `the last start of ${serviceUnit} failed (${resultText})${firstError === undefined ? '' : `: ${firstError}`}`,
    suggestion: suggest`see why (sudo journalctl -u ${serviceUnit}), fix it, then:  sudo systemctl start ${serviceUnit}`,
  }
}

/** Returns the first error message, without the warnings before it and the hints after it. */
function extractFirstError(commandOutput: string): string | undefined {
  const textFromError = commandOutput.slice(Math.max(0, commandOutput.search(/^Error: /m))).replace(/^Error: /, '')
  const [errorText = ''] = textFromError.split(/^(?:Nothing was changed\.|Code: |Try this:)/m)
  return truncateMessage(errorText.trim().replaceAll(/\s+/g, ' ').replace(/\.$/, '')) || undefined
}

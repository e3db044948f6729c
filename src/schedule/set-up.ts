// Implements `backup schedule`: shows a schedule, or installs it.

import type { CommandReport } from '../base/command-report.ts'
import { refusedError } from '../base/errors.ts'
import { type ShellCommand, suggest, toFlags } from '../base/text/suggestion.ts'
import type { ConfigFlag } from '../cli/load-config.ts'
import { assertValidRecipients } from '../cluster/config/age-recipient.ts'
import { listConfigLocations, loadClusterFile } from '../cluster/config/load.ts'
import { lookUpAccount } from './account.ts'
import { isCronDaemonRunning, noCronDaemon } from './cron-daemon.ts'
import { describeUpkeep } from './describe-upkeep.ts'
import type { ScheduleFile } from './files.ts'
import { formatSchedulePreview, installSchedule } from './install.ts'
import { buildSchedule, type ScheduleFlags } from './make.ts'
import {
  describeOtherSchedule,
  findSchedulesByOwner,
  renameClusterSuggestion,
  suggestRemovingOtherSchedule,
} from './owner.ts'
import { assertNoStartLeftOut, getNextStarts } from './start-times.ts'
import { chooseStateHome, warnOfNewKey, warnOfUntrustedKey } from './state-home.ts'

interface SetUpFlags extends ScheduleFlags, ConfigFlag {
  readonly user?: string | undefined
  readonly plan: boolean
  readonly confirm?: string | undefined
}

interface SetUp {
  readonly status: string
  readonly files: readonly ScheduleFile[]
  readonly next: readonly string[]
}

/**
 * Installs a backup schedule, or only shows it with `--plan`.
 * @param root the folder of the running dcosctl
 * @throws DcosctlError USAGE, REFUSED
 */
export async function setUpSchedule(
  flags: SetUpFlags,
  root: string,
  show: (message: string) => void,
): Promise<CommandReport<SetUp>> {
  const environment = process.env
  const { file, path, warnings } = await loadClusterFile(listConfigLocations(flags.config, environment, process.cwd()))
  warnings.forEach(show)
  assertValidRecipients(file)
  const { other } = await findSchedulesByOwner(file)
  if (other)
    throw refusedError(`${describeOtherSchedule(other)}.`, renameClusterSuggestion, suggestRemovingOtherSchedule(other))
  const account = await lookUpAccount(flags.user, environment)
  const stateHome = await chooseStateHome(file.cluster.name, account, environment)
  const rendered = buildSchedule(flags, account, { clusterFile: file, configPath: path, root, environment }, stateHome)
  assertNoStartLeftOut(rendered.schedule.facts, new Date())
  const keyVariables = { XDG_STATE_HOME: stateHome, DCOSCTL_SIGNING_KEY: environment.DCOSCTL_SIGNING_KEY }
  const signingKeyWarning =
    (await warnOfNewKey(keyVariables)) ?? (await warnOfUntrustedKey(file, keyVariables, environment))
  if (signingKeyWarning && !flags.plan) show(signingKeyWarning)
  const nextStarts = getNextStarts(rendered.schedule.facts, 3, new Date()).map(nextStart => nextStart.toISOString())
  const { status, files } = flags.plan
    ? { status: 'planned' as const, files: rendered.files }
    : await installSchedule(rendered, account, {
        confirm: flags.confirm,
        show,
        describeUpkeep: undeletableStores => describeUpkeep(file, undeletableStores),
        typedFlags: listTypedFlags(flags),
      })
  if (!flags.plan && rendered.schedule.facts.system === 'cron' && !(await isCronDaemonRunning()))
    show(`Warning: ${noCronDaemon.message}.\nNo backup is taken until you ${noCronDaemon.suggestion}`)
  const schedulePathsText = rendered.files.map(scheduleFile => scheduleFile.path).join(', ')
  const byStatus = {
    planned: `${formatSchedulePreview(rendered)}\n${describeUpkeep(file, undefined)}`,
    installed: suggest`Installed ${schedulePathsText}. Check it with:  dcosctl backup schedule show`,
    'was there': `Already installed: ${schedulePathsText}.`,
  }
  return { text: String(byStatus[status]), json: { status, files, next: nextStarts }, error: undefined }
}

function listTypedFlags(flags: SetUpFlags): readonly ShellCommand[] {
  const { cron, system, user, jitter, mail, confirm } = flags
  return toFlags({ cron, system, user, jitter, 'wait-if-busy': flags['wait-if-busy'], mail, confirm })
}

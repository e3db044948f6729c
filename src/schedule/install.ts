// Installs a schedule, after showing it, testing it and asking you.

import { existsSync } from 'node:fs'
import { diff } from 'node:util'
import { refusedError } from '../base/errors.ts'
import { type ShellCommand, suggest } from '../base/text/suggestion.ts'
import { confirmByTypingName } from '../runs/confirm.ts'
import type { UserAccount } from './account.ts'
import { getScheduleUnitName, type ScheduleFile } from './files.ts'
import { findInstalledSchedules } from './installed.ts'
import { leaveOutPrune, type RenderedSchedule } from './make.ts'
import { inspectManagedFile } from './managed-file.ts'
import { assignments, dryRunScheduledCommand } from './rehearse.ts'
import { isSystemdRunning, runSystemctl } from './systemctl.ts'
import { enableTimer, type SystemdTimer, writeAndActivateSchedule } from './write-files.ts'

export interface SchedulePromptOptions {
  readonly confirm: string | undefined
  /** Prints to stderr. */
  readonly show: (message: string) => void
}

interface InstallOptions extends SchedulePromptOptions {
  readonly describeUpkeep: (undeletableStores: readonly string[]) => string
  /** The flags that the operator has typed, for the command with `sudo`. */
  readonly typedFlags: readonly ShellCommand[]
}

export interface ScheduleInstallation {
  readonly status: 'installed' | 'was there'
  readonly files: readonly ScheduleFile[]
}

/**
 * Tests the backup command, shows the changes, asks for confirmation and installs the schedule.
 * @throws DcosctlError REFUSED, in which case the previous schedule is untouched or has been restored
 */
export async function installSchedule(
  wanted: RenderedSchedule,
  account: UserAccount,
  { confirm, show, describeUpkeep, typedFlags }: InstallOptions,
): Promise<ScheduleInstallation> {
  const { facts } = wanted.schedule
  await assertCanInstall(wanted, typedFlags)
  const timer: SystemdTimer | undefined =
    facts.system === 'systemd'
      ? { timerUnit: `${getScheduleUnitName(facts.cluster)}.timer`, systemctl: runSystemctl }
      : undefined
  await describeChanges(wanted.files) // Refuses somebody else's file before the trial, which may take a while.

  show(`Trying the backup command as cron would run it, as ${account.name} …`)
  const { warnings, undeletableStores } = await dryRunScheduledCommand(wanted.schedule, account)
  const { files } = leaveOutPrune(wanted, undeletableStores)
  const changes = await describeChanges(files)
  if (changes.length === 0) {
    if (timer) await enableTimer(timer)
    return { status: 'was there', files }
  }

  for (const change of changes) show(`${change.trimEnd()}\n`)
  show(describeUpkeep(undeletableStores))
  if (warnings !== '') show(warnings)
  await confirmByTypingName(facts.cluster, `Back up ${facts.cluster} at ${facts.cron}, as ${account.name}`, confirm)
  await writeAndActivateSchedule(files, timer)
  return { status: 'installed', files }
}

async function assertCanInstall(
  { schedule: { facts, environment: scheduleEnv } }: RenderedSchedule,
  typedFlags: readonly ShellCommand[],
): Promise<void> {
  const { HOME: _home, PATH: _path, ...droppedBySudo } = scheduleEnv
  if (process.getuid?.() !== 0)
    throw refusedError(
      `Only root can install a schedule.`,
      suggest`to see what would be installed, add:  --plan`,
      suggest`to install it:  sudo ${assignments(droppedBySudo)} ${facts.launcher} backup schedule --config ${facts.config} ${typedFlags}`,
    )
  if (facts.system === 'cron' && !existsSync('/etc/cron.d'))
    throw refusedError('There is no /etc/cron.d on this host.', suggest`install cron, or use:  --system systemd`)
  if (facts.system === 'systemd' && !isSystemdRunning())
    throw refusedError('This host does not run systemd.', suggest`use:  --system cron`)
  const otherSchedule = (await findInstalledSchedules(facts.cluster)).find(({ system }) => system !== facts.system)
  if (otherSchedule)
    throw refusedError(
      `${facts.cluster} is already scheduled with ${otherSchedule.system}: ${otherSchedule.files.map(({ path }) => path).join(', ')}.`,
      suggest`remove that schedule first:  dcosctl backup schedule remove`,
    )
}

async function describeChanges(files: readonly ScheduleFile[]): Promise<readonly string[]> {
  const changes = await Promise.all(files.map(describeChange))
  return changes.filter(change => change !== undefined)
}

/**
 * Describes the change to the file, or returns undefined if it is up to date.
 * @throws DcosctlError REFUSED if dcosctl did not write the file
 */
async function describeChange({ path, text }: ScheduleFile): Promise<string | undefined> {
  const fileState = await inspectManagedFile(path)
  switch (fileState.kind) {
    case 'absent':
      return `New: ${path}\n\n${text}`
    case 'foreign':
      throw refusedError(`${path} exists, and dcosctl did not write it.`, 'move it away if you no longer need it')
    case 'as-written':
      return fileState.text === text ? undefined : `Changes ${path}:\n\n${formatDiff(fileState.text, text)}`
    case 'edited':
      return `Changes ${path}. It was edited by hand, and the edits will be lost:\n\n${formatDiff(fileState.text, text)}`
  }
}

/** Returns a diff whose lines begin with a space, `-` (removed) or `+` (added). */
const formatDiff = (oldText: string, newText: string): string =>
  diff(oldText.split('\n'), newText.split('\n'))
    .map(([diffOperation, line]) => `${diffOperation === 0 ? ' ' : diffOperation > 0 ? '-' : '+'} ${line}`.trimEnd())
    .join('\n')

export const formatSchedulePreview = ({ files }: RenderedSchedule): string =>
  files.map(({ path, text }) => `Would write ${path} (owner root, mode 0644):\n\n${text}`).join('\n')

// Installs a schedule, after showing it, testing it and asking you.

import { existsSync } from 'node:fs'
import { diff } from 'node:util'
import { refusedError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { confirmByTypingName } from '../runs/confirm.ts'
import type { UserAccount } from './account.ts'
import { getScheduleUnitName, type ScheduleFile } from './files.ts'
import { findInstalledSchedules } from './installed.ts'
import type { RenderedSchedule } from './make.ts'
import { inspectManagedFile } from './managed-file.ts'
import { assignments, dryRunScheduledCommand } from './rehearse.ts'
import { isSystemdRunning, runSystemctl } from './systemctl.ts'
import { enableTimer, type SystemdTimer, writeAndActivateSchedule } from './write-files.ts'

export interface SchedulePromptOptions {
  readonly confirm: string | undefined
  /** Prints to stderr. */
  readonly show: (message: string) => void
}

/**
 * Shows the changes, tests the backup command, asks for confirmation and installs the schedule.
 * @throws DcosctlError REFUSED, in which case the previous schedule is untouched or has been restored
 */
export async function installSchedule(
  renderedSchedule: RenderedSchedule,
  account: UserAccount,
  promptOptions: SchedulePromptOptions,
): Promise<'installed' | 'was there'> {
  const { facts: metadata } = renderedSchedule.schedule
  await assertCanInstall(renderedSchedule)
  const timerControl: SystemdTimer | undefined =
    metadata.system === 'systemd'
      ? { timerUnit: `${getScheduleUnitName(metadata.cluster)}.timer`, systemctl: runSystemctl }
      : undefined
  const fileDiffTexts = await Promise.all(renderedSchedule.files.map(describeChange))
  if (fileDiffTexts.every(fileDiffText => fileDiffText === undefined)) {
    if (timerControl) await enableTimer(timerControl)
    return 'was there'
  }
  for (const fileDiff of fileDiffTexts) if (fileDiff !== undefined) promptOptions.show(`${fileDiff.trimEnd()}\n`)
  promptOptions.show(`Trying the backup command as cron would run it, as ${account.name} …`)
  const trialWarnings = await dryRunScheduledCommand(renderedSchedule.schedule, account)
  if (trialWarnings !== '') promptOptions.show(trialWarnings)
  await confirmByTypingName(
    metadata.cluster,
    `Back up ${metadata.cluster} at ${metadata.cron}, as ${account.name}`,
    promptOptions.confirm,
  )
  await writeAndActivateSchedule(renderedSchedule.files, timerControl)
  return 'installed'
}

async function assertCanInstall({ schedule: { facts, environment: scheduleEnv } }: RenderedSchedule): Promise<void> {
  const { HOME: _home, PATH: _path, ...droppedBySudo } = scheduleEnv
  if (process.getuid?.() !== 0)
    throw refusedError(
      `Only root can install a schedule.`,
      suggest`to see what would be installed, add:  --plan`,
      suggest`to install it:  sudo ${assignments(droppedBySudo)} ${facts.launcher} backup schedule --config ${facts.config} …`,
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

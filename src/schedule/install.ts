// Installs a schedule, after showing it, testing it and asking you.
import { existsSync } from 'node:fs'
import { diff } from 'node:util'
import { refused } from '../base/errors.ts'
import { confirm } from '../runs/confirm.ts'
import type { Account } from './account.ts'
import { type ScheduleFile, unitName } from './files.ts'
import { installedFor } from './installed.ts'
import type { MadeSchedule } from './make.ts'
import { seeFile } from './managed-file.ts'
import { putInPlace, switchOn, type Timer } from './put-in-place.ts'
import { rehearse } from './rehearse.ts'
import { runsSystemd, systemctl } from './systemctl.ts'

export interface Asking {
  readonly confirm: string | undefined
  /** Prints to stderr. */
  readonly show: (text: string) => void
}

/** @throws DcosctlError REFUSED, in which case the previous schedule is untouched or has been restored */
export async function installSchedule(
  made: MadeSchedule,
  account: Account,
  asking: Asking,
): Promise<'installed' | 'was there'> {
  const { facts } = made.schedule
  await refuseIfImpossible(made)
  const timer: Timer | undefined =
    facts.system === 'systemd' ? { unit: `${unitName(facts.cluster)}.timer`, systemctl } : undefined
  const changes = await Promise.all(made.files.map(changeOf))
  if (changes.every(change => change === undefined)) {
    if (timer) await switchOn(timer)
    return 'was there'
  }
  for (const change of changes) if (change !== undefined) asking.show(`${change.trimEnd()}\n`)
  asking.show(`Trying the backup command as cron would run it, as ${account.name} …`)
  await rehearse(made.schedule, account)
  await confirm(facts.cluster, `Back up ${facts.cluster} at ${facts.cron}, as ${account.name}`, asking.confirm)
  await putInPlace(made.files, timer)
  return 'installed'
}

async function refuseIfImpossible({ schedule: { facts } }: MadeSchedule): Promise<void> {
  if (process.getuid?.() !== 0)
    throw refused(
      `Only root can install a schedule.`,
      'to see what would be installed, add:  --plan',
      `to install it:  sudo ${facts.launcher} backup schedule --config ${facts.config} …`,
    )
  if (facts.system === 'cron' && !existsSync('/etc/cron.d'))
    throw refused('There is no /etc/cron.d on this host.', 'install cron, or use:  --system systemd')
  if (facts.system === 'systemd' && !runsSystemd())
    throw refused('This host does not run systemd.', 'use:  --system cron')
  const other = (await installedFor(facts.cluster)).find(({ system }) => system !== facts.system)
  if (other)
    throw refused(
      `${facts.cluster} is already scheduled with ${other.system}: ${other.files.map(({ path }) => path).join(', ')}.`,
      'remove that schedule first:  dcosctl backup schedule remove',
    )
}

/**
 * Describes the change to the file, or returns undefined if it is up to date.
 * @throws DcosctlError REFUSED if dcosctl did not write the file
 */
async function changeOf({ path, text }: ScheduleFile): Promise<string | undefined> {
  const seen = await seeFile(path)
  switch (seen.is) {
    case 'absent':
      return `New: ${path}\n\n${text}`
    case 'foreign':
      throw refused(`${path} exists, and dcosctl did not write it.`, 'move it away if you no longer need it')
    case 'as-written':
      return seen.text === text ? undefined : `Changes ${path}:\n\n${difference(seen.text, text)}`
    case 'edited':
      return `Changes ${path}. It was edited by hand, and the edits will be lost:\n\n${difference(seen.text, text)}`
  }
}

/** Returns a diff whose lines begin with a space, `-` (removed) or `+` (added). */
const difference = (before: string, after: string): string =>
  diff(before.split('\n'), after.split('\n'))
    .map(([is, line]) => `${is === 0 ? ' ' : is > 0 ? '-' : '+'} ${line}`.trimEnd())
    .join('\n')

export const schedulePreview = ({ files }: MadeSchedule): string =>
  files.map(({ path, text }) => `Would write ${path} (owner root, mode 0644):\n\n${text}`).join('\n')

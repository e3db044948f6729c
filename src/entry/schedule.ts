// `backup schedule show`, `backup schedule remove` and `backup notify`.

import type { BaseCommand } from '../cli/base-command.ts'
import { type ConfigFlag, loadConfig } from '../cli/load-config.ts'
import { failedNotificationsError, testConfiguredNotifications } from '../runs/backup-command/test-notifications.ts'
import { removeSchedule } from '../schedule/remove.ts'
import { formatScheduleReport, getScheduleReport, scheduleProblemsError } from '../schedule/show.ts'
import { warnOfInstalledKey } from '../schedule/state-home.ts'

export async function runScheduleShow(command: BaseCommand, flags: ConfigFlag) {
  const config = await loadConfig(flags)
  const now = new Date()
  const scheduleReport = await getScheduleReport(config, now)
  command.printResult(formatScheduleReport(scheduleReport, now))
  const signingKeyWarning = await warnOfInstalledKey(config, process.env)
  if (signingKeyWarning) command.printNote(signingKeyWarning)
  const scheduleError = scheduleProblemsError(scheduleReport)
  if (scheduleError) command.showFailure(scheduleError)
  return scheduleReport
}

export async function runScheduleRemove(
  command: BaseCommand,
  flags: ConfigFlag & { readonly confirm?: string | undefined },
) {
  const config = await loadConfig(flags)
  const paths = await removeSchedule(config, { confirm: flags.confirm, show: command.printNote })
  command.printResult(
    paths.length > 0
      ? `Removed: ${paths.join(', ')}.`
      : `Nothing is scheduled for ${config.cluster.name} on this host.`,
  )
  return { removed: paths }
}

export async function runBackupNotify(command: BaseCommand, flags: ConfigFlag) {
  const deliveries = await testConfiguredNotifications(await loadConfig(flags), process.env)
  command.printResult(deliveries.map(({ to, trouble }) => `${trouble ? 'FAILED' : 'sent  '}  ${to}`).join('\n'))
  for (const { note } of deliveries) if (note) command.printNote(note)
  const deliveryError = failedNotificationsError(deliveries)
  if (deliveryError) command.showFailure(deliveryError)
  return { deliveries }
}

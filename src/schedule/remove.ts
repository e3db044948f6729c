// Removes a schedule, but only files that dcosctl wrote.
import { rm } from 'node:fs/promises'
import { dirname } from 'node:path'
import { refusedError } from '../base/errors.ts'
import { fsyncFolder } from '../base/files/atomic-write.ts'
import type { ClusterFile } from '../cluster/config/schema.ts'
import { confirmByTypingName } from '../runs/confirm.ts'
import { getScheduleUnitName } from './files.ts'
import type { SchedulePromptOptions } from './install.ts'
import type { InstalledSchedule } from './installed.ts'
import { describeOtherSchedule, findSchedulesByOwner, suggestRemovingOtherSchedule } from './owner.ts'
import { isSystemdRunning, runSystemctl } from './systemctl.ts'

/**
 * Removes a cluster's schedule, and returns the removed paths.
 * @throws DcosctlError REFUSED for another cluster's schedule, for files that dcosctl did not write, and without root
 */
export async function removeSchedule(
  clusterFile: ClusterFile,
  options: SchedulePromptOptions,
): Promise<readonly string[]> {
  const clusterName = clusterFile.cluster.name
  const { own: installedSchedules, other } = await findSchedulesByOwner(clusterFile)
  if (other && installedSchedules.length === 0)
    throw refusedError(
      `Nothing is scheduled for this cluster: ${describeOtherSchedule(other)}.`,
      suggestRemovingOtherSchedule(other),
    )
  const scheduleFiles = installedSchedules.flatMap(({ files }) => files)
  const foreignPaths = scheduleFiles.filter(({ seen }) => seen.kind === 'foreign').map(({ path }) => path)
  if (foreignPaths.length > 0)
    throw refusedError(
      `${foreignPaths.join(', ')} exists, and dcosctl did not write it.`,
      'delete it yourself if you no longer need it',
    )
  if (scheduleFiles.length === 0) return []
  if (process.getuid?.() !== 0)
    throw refusedError('Only root can remove the schedule.', 'run the same command with sudo')
  for (const { path, seen: fileState } of scheduleFiles) {
    if (fileState.kind !== 'edited') continue
    options.show(`${path} was edited by hand:\n\n${fileState.text}`)
    await confirmByTypingName(clusterName, `Remove ${path} with its edits`, options.confirm)
  }
  const removedPaths: string[] = []
  for (const schedule of installedSchedules) removedPaths.push(...(await removeOne(clusterName, schedule)))
  return removedPaths
}

async function removeOne(clusterName: string, { system, files }: InstalledSchedule): Promise<readonly string[]> {
  const existingPaths = files.filter(({ seen }) => seen.kind !== 'absent').map(({ path }) => path)
  const timer = existingPaths.find(existingPath => existingPath.endsWith('.timer'))
  if (timer && isSystemdRunning()) await runSystemctl('disable', '--now', `${getScheduleUnitName(clusterName)}.timer`)
  // Remove the timer before its service, so that no timer is left without a service.
  for (const scheduleFilePath of existingPaths.toReversed()) {
    await rm(scheduleFilePath, { force: true })
    await fsyncFolder(dirname(scheduleFilePath))
  }
  if (system === 'systemd' && isSystemdRunning()) await runSystemctl('daemon-reload')
  return existingPaths
}

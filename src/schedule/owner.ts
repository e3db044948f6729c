// Tells a cluster's own schedule from that of another cluster with the same name.

import { basename } from 'node:path'
import { type Suggestion, suggest } from '../base/text/suggestion.ts'
import { getClusterFilePath } from '../cluster/config/load.ts'
import type { ClusterFile } from '../cluster/config/schema.ts'
import { findInstalledSchedules, getScheduleMetadata, type InstalledSchedule } from './installed.ts'

interface SchedulesByOwner {
  readonly own: readonly InstalledSchedule[]
  /** A schedule that has this cluster's name, and backs up another. */
  readonly other: InstalledSchedule | undefined
}

export async function findSchedulesByOwner(clusterFile: ClusterFile): Promise<SchedulesByOwner> {
  const schedules = await findInstalledSchedules(clusterFile.cluster.name)
  const own = schedules.filter(schedule => !isOfAnotherCluster(schedule, clusterFile))
  return { own, other: schedules.find(schedule => !own.includes(schedule)) }
}

/** A schedule that runs with this very cluster file backs up this cluster, even if the id in the file has changed. */
function isOfAnotherCluster(schedule: InstalledSchedule, clusterFile: ClusterFile): boolean {
  const { id } = clusterFile.cluster
  const configPath = getClusterFilePath(clusterFile)
  const metadata = getScheduleMetadata(schedule)
  if (metadata) return metadata.id !== id && metadata.config !== configPath
  // Somebody has damaged the header, so go by what is left.
  const texts = schedule.files.flatMap(({ seen }) => ('metadata' in seen ? seen.text : []))
  return texts.length > 0 && !texts.some(text => text.includes(id) || text.includes(` --config ${configPath} `))
}

export function describeOtherSchedule(schedule: InstalledSchedule): string {
  const metadata = getScheduleMetadata(schedule)
  const path = schedule.files.find(({ seen }) => seen.kind !== 'absent')?.path
  return metadata
    ? `${path} backs up another cluster with the same name (id ${metadata.id}, cluster file ${metadata.config})`
    : `${path} has a damaged header, and may back up another cluster with the same name`
}

export const renameClusterSuggestion =
  'to schedule both on this host, change `cluster.name` in this cluster file; earlier backups stay under the old name'

export function suggestRemovingOtherSchedule(schedule: InstalledSchedule): Suggestion {
  const paths = schedule.files.map(({ path }) => path)
  const timer = paths.find(path => path.endsWith('.timer'))
  // Its cluster file may be gone, and `schedule remove` needs that.
  return timer
    ? suggest`if that schedule is no longer needed:  sudo systemctl disable --now ${basename(timer)} && sudo rm -f ${paths}`
    : suggest`if that schedule is no longer needed:  sudo rm ${paths}`
}

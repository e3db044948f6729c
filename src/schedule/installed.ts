// Finds the installed schedule of a cluster, and files that were edited.

import { getCronFilePath, getServiceUnitPath, getTimerUnitPath } from './files.ts'
import { inspectManagedFile, type ManagedFileState, type ScheduleMetadata } from './managed-file.ts'

type System = ScheduleMetadata['system']

export interface InstalledSchedule {
  readonly system: System
  /** All the files that this cron or systemd schedule should have, including missing ones. */
  readonly files: readonly { readonly path: string; readonly seen: ManagedFileState }[]
}

/** Returns an entry for cron and one for systemd, each only if at least one of its files exists. */
export async function findInstalledSchedules(clusterName: string): Promise<readonly InstalledSchedule[]> {
  const systemAndPathsPairs = [
    ['cron', [getCronFilePath(clusterName)]],
    ['systemd', [getServiceUnitPath(clusterName), getTimerUnitPath(clusterName)]],
  ] as const
  const candidateSchedules = await Promise.all(
    systemAndPathsPairs.map(async ([system, expectedPaths]) => ({
      system,
      files: await Promise.all(expectedPaths.map(async path => ({ path, seen: await inspectManagedFile(path) }))),
    })),
  )
  return candidateSchedules.filter(({ files }) => files.some(({ seen }) => seen.kind !== 'absent'))
}

export const getScheduleMetadata = ({ files }: InstalledSchedule): ScheduleMetadata | undefined =>
  files.flatMap(({ seen }) => ('metadata' in seen && seen.metadata ? [seen.metadata] : [])).at(0)

/** Returns what the installed command says about the upkeep, or undefined if it does none. */
export function getInstalledUpkeep({
  files,
}: InstalledSchedule): { readonly unprunedStores: readonly string[] } | undefined {
  const texts = files.map(({ seen }) => ('text' in seen ? seen.text : ''))
  const flags = /^[^#\n].* --upkeep\b(.*)$/m.exec(texts.join('\n'))?.[1]
  if (flags === undefined) return undefined
  return { unprunedStores: [...flags.matchAll(/--no-prune-in (\S+)/g)].map(([, name = '']) => name) }
}

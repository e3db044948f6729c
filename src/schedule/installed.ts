// Finds the installed schedule of a cluster, and files that were edited.

import { cronPath, servicePath, timerPath } from './files.ts'
import { type ScheduleFacts, type SeenFile, seeFile } from './managed-file.ts'

type System = ScheduleFacts['system']

export interface Installed {
  readonly system: System
  /** All the files that this cron or systemd schedule should have, including missing ones. */
  readonly files: readonly { readonly path: string; readonly seen: SeenFile }[]
}

/** Returns an entry for cron and one for systemd, each only if at least one of its files exists. */
export async function installedFor(cluster: string): Promise<readonly Installed[]> {
  const places = [
    ['cron', [cronPath(cluster)]],
    ['systemd', [servicePath(cluster), timerPath(cluster)]],
  ] as const
  const found = await Promise.all(
    places.map(async ([system, paths]) => ({
      system,
      files: await Promise.all(paths.map(async path => ({ path, seen: await seeFile(path) }))),
    })),
  )
  return found.filter(({ files }) => files.some(({ seen }) => seen.is !== 'absent'))
}

export const factsOf = ({ files }: Installed): ScheduleFacts | undefined =>
  files.flatMap(({ seen }) => ('facts' in seen && seen.facts ? [seen.facts] : [])).at(0)

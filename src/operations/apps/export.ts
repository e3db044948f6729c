// Writes the definition of each running app and pod to a file.

import { mkdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { wrongUsage } from '../../base/errors.ts'
import { leadsOut } from '../../base/files/leads-out.ts'
import { writeWhole } from '../../base/files/whole-file.ts'
import { isWithin } from '../../clients/marathon/ids.ts'
import type { LiveMarathon } from '../../clients/marathon/live-settings.ts'
import { withoutDefaults } from '../../clients/marathon/without-defaults.ts'
import type { World } from '../../cluster/context/world.ts'
import { liveMarathon } from './app-sources.ts'

/**
 * Returns one file per app, with a relative path such as `shop/web.json`. The same definition always gives the same
 * bytes.
 */
export const exportedFiles = (
  { apps, settings }: LiveMarathon,
  group: string,
): readonly { path: string; text: string }[] =>
  apps
    .filter(({ id }) => isWithin(id, group))
    .map(({ kind, id, definition }) => ({
      path: `${id.slice(1)}.json`,
      text: `${JSON.stringify(withoutDefaults(kind, definition, settings), null, 2)}\n`,
    }))

/** @throws DcosctlError USAGE if a symlink would put the file outside the folder */
async function refuseLinks(folder: string, path: string): Promise<void> {
  const parts = path.split('/')
  for (const length of parts.keys()) {
    const above = join(folder, ...parts.slice(0, length))
    if (await leadsOut(folder, above))
      throw wrongUsage(`${above} is a link that leads out of ${folder}.`, 'remove the link, then try again')
  }
}

/**
 * Writes the files and returns their paths. Files of deleted apps are kept, because git shows them.
 * @throws DcosctlError USAGE if the group has no app
 */
export async function exportApps(world: World, folder: string, group: string): Promise<readonly string[]> {
  const files = exportedFiles(await liveMarathon(world), group)
  if (files.length === 0)
    throw wrongUsage(`Marathon has no app and no pod in ${group}.`, 'see all apps:  dcos marathon app list')
  for (const { path, text } of files) {
    const file = join(folder, path)
    await refuseLinks(folder, path)
    await mkdir(dirname(file), { recursive: true })
    // Make the file private: definitions often contain secrets that nobody noticed.
    await writeWhole(file, text, 0o600)
  }
  return files.map(({ path }) => join(folder, path))
}

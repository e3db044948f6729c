// Writes the definition of each running app and pod to a file.

import { mkdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { wrongUsage } from '../base/errors.ts'
import { leadsOut } from '../files/leads-out.ts'
import { writeWhole } from '../files/whole-file.ts'
import { appsAndPodsIn, isWithin } from '../marathon/apps-in-groups.ts'
import { definitionOf, withoutDefaults } from '../marathon/definition.ts'
import { type Group, rootGroup } from '../marathon/groups.ts'
import { leadingMarathon } from '../survey/marathon.ts'
import type { World } from '../world/world.ts'

/** `path` is relative to the folder: `shop/web.json`. The same definition always gives the same bytes. */
export const exportedFiles = (root: Group, group: string) =>
  appsAndPodsIn(root)
    .filter(({ id }) => isWithin(id, group))
    .map(({ kind, id, definition }) => ({
      path: `${id.slice(1)}.json`,
      text: `${JSON.stringify(withoutDefaults(kind, definitionOf(definition)), null, 2)}\n`,
    }))

/** @throws DcosctlError USAGE if the file would be somewhere else */
async function refuseLinks(folder: string, path: string): Promise<void> {
  const parts = path.split('/')
  for (const length of parts.keys()) {
    const above = join(folder, ...parts.slice(0, length))
    if (await leadsOut(folder, above))
      throw wrongUsage(`${above} is a link that leads out of ${folder}.`, 'remove the link, then try again')
  }
}

/** Keeps files of deleted apps, because git shows them. @throws DcosctlError USAGE for no app */
export async function exportApps(world: World, folder: string, group: string): Promise<readonly string[]> {
  const { marathon } = await leadingMarathon(world)
  const files = exportedFiles(await rootGroup(marathon), group)
  if (files.length === 0)
    throw wrongUsage(`Marathon has no app and no pod in ${group}.`, 'see all apps:  dcos marathon app list')
  for (const { path, text } of files) {
    const file = join(folder, path)
    await refuseLinks(folder, path)
    await mkdir(dirname(file), { recursive: true })
    // Definitions often contain secrets that nobody noticed.
    await writeWhole(file, text, 0o600)
  }
  return files.map(({ path }) => join(folder, path))
}

// Writes the definition of each running app and pod to a file.

import { mkdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { usageError } from '../../base/errors.ts'
import { writeFileAtomically } from '../../base/files/atomic-write.ts'
import { resolvesOutsideFolder } from '../../base/files/resolves-outside.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { isTemporaryApp } from '../../clients/marathon/blue-green-labels.ts'
import { isWithinGroup } from '../../clients/marathon/ids.ts'
import type { MarathonAppsGroupsAndSettings } from '../../clients/marathon/live-settings.ts'
import { stripDefinitionDefaults } from '../../clients/marathon/without-defaults.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { fetchLiveMarathonState } from './app-sources.ts'

/**
 * Returns one file per app, with a relative path such as `shop/web.json`. The same definition always gives the same
 * bytes.
 */
export const buildAppExportFiles = (
  { apps, settings }: MarathonAppsGroupsAndSettings,
  groupId: string,
): readonly { path: string; text: string }[] =>
  apps
    .filter(app => isWithinGroup(app.id, groupId) && !isTemporaryApp(app))
    .map(({ kind, id, definition }) => ({
      path: `${id.slice(1)}.json`,
      text: `${JSON.stringify(stripDefinitionDefaults(kind, definition, settings), null, 2)}\n`,
    }))

/**
 * Checks that an exported file stays inside the folder.
 * @throws DcosctlError USAGE if a symlink would put the file outside the folder
 */
async function assertNoEscapingLinks(exportDir: string, relativePath: string): Promise<void> {
  const pathSegments = relativePath.split('/')
  for (const depth of pathSegments.keys()) {
    const ancestorFolder = join(exportDir, ...pathSegments.slice(0, depth))
    if (await resolvesOutsideFolder(exportDir, ancestorFolder))
      throw usageError(`${ancestorFolder} is a link that leads out of ${exportDir}.`, 'remove the link, then try again')
  }
}

/**
 * Writes the files and returns their paths. Files of deleted apps are kept, because git shows them.
 * @throws DcosctlError USAGE if the group has no app
 */
export async function exportApps(ctx: ClusterContext, exportDir: string, groupId: string): Promise<readonly string[]> {
  const exportFiles = buildAppExportFiles(await fetchLiveMarathonState(ctx), groupId)
  if (exportFiles.length === 0)
    throw usageError(`Marathon has no app and no pod in ${groupId}.`, suggest`see all apps:  dcos marathon app list`)
  for (const { path, text } of exportFiles) {
    const exportFilePath = join(exportDir, path)
    await assertNoEscapingLinks(exportDir, path)
    await mkdir(dirname(exportFilePath), { recursive: true })
    // Make the file private: definitions often contain secrets that nobody noticed.
    await writeFileAtomically(exportFilePath, text, 0o600)
  }
  return exportFiles.map(({ path }) => join(exportDir, path))
}

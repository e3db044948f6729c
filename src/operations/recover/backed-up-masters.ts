// Reads from a backup what its masters ran, and their own files.

import { openBackupObjectPinnedByDigest } from '../../backup/read/open-pinned-object.ts'
import { pinBackupObjectsOfKind } from '../../backup/read/pinned-object.ts'
import { refusedError } from '../../base/errors.ts'
import { formatFullList } from '../../base/text/format-list.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { type InstalledDcos, parseInstalledDcos } from '../../cluster/dcos/installed-dcos.ts'
import type { PinnedBackupObject } from '../../plan/actions.ts'
import type { NodeName } from '../../plan/types.ts'
import type { Manifest } from '../../store/manifest.ts'
import type { BackupAccess } from './backup-data.ts'
import { type MasterArchive, readMasterArchive } from './master-archive.ts'

export interface BackedUpMaster extends Pick<MasterArchive, 'files' | 'skipped'> {
  readonly node: NodeName
  readonly source: PinnedBackupObject
}

/** @throws DcosctlError REFUSED unless all masters in the backup ran the same, known DC/OS */
export async function readBackedUpMasters(
  ctx: ClusterContext,
  backup: Manifest,
  { identity, damaged }: BackupAccess,
): Promise<{ readonly installation: InstalledDcos; readonly masters: readonly BackedUpMaster[] }> {
  const pinned = pinBackupObjectsOfKind((await ctx.store()).where, backup, 'node-files', { identity })
  const masters = await Promise.all(
    pinned
      .filter(({ object }) => !damaged.has(object.name))
      .map(async ({ source, object }) => {
        const { files, facts, skipped } = await readMasterArchive(
          (await openBackupObjectPinnedByDigest(ctx, source)).plain(),
        )
        return { node: object.content.from, source, files, skipped, installation: parseInstalledDcos(facts) }
      }),
  )
  const installation = masters[0]?.installation
  const isSame = (other: InstalledDcos | undefined) =>
    other?.version === installation?.version && other?.packages === installation?.packages
  if (installation && masters.every(master => isSame(master.installation))) return { installation, masters }
  const versions = masters.map(master => `${master.node} ${master.installation?.version ?? 'an unknown one'}`)
  throw refusedError(
    `The masters in ${backup.backup} did not run one known version and configuration: ${formatFullList(versions)}.`,
    suggest`choose a backup from before or after that upgrade:  dcosctl backup list`,
  )
}

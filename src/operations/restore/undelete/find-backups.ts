// Finds the backups that can stand in for the members' files. Only those with a trusted signature count.

import { pinFirstBackupObjectOfKind } from '../../../backup/read/pinned-object.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getBackupCatalog } from '../../../cluster/discovery/store/newest-backup.ts'
import type { PinnedBackupObject } from '../../../plan/actions/backup.ts'
import { isZookeeperObjectKind } from '../../../plan/backup-objects.ts'
import { hasObjectKind, type Manifest } from '../../../store/manifest.ts'
import { maxLookedAt } from '../../../store/newest-good.ts'
import type { RestoreOptions } from '../options.ts'
import { findZookeeperObject } from '../subtree/plan-subtree.ts'
import { readBackedUpSubtree } from '../subtree/read-subtree.ts'
import { lacksRequiredEncryption } from '../trusted-backup.ts'

/** Yields the newest first. */
async function* listTrustedBackups(ctx: ClusterContext): AsyncGenerator<Manifest> {
  if (!ctx.file.store) return
  let count = 0
  for await (const entry of (await getBackupCatalog(ctx)).newestFirst()) {
    if (count++ === maxLookedAt) return
    if (entry.kind !== 'whole' || entry.signed.by !== 'trusted' || entry.problem?.kind === 'damaged') continue
    if (!lacksRequiredEncryption(ctx.file, entry.manifest)) yield entry.manifest
  }
}

/**
 * Returns the backups of files on both sides of a transaction: the first one after it, whose own logs may reach back
 * that far, and the last one before it.
 * @throws DcosctlError USAGE if they are encrypted, and no key is given
 */
export async function findBackupsAround(
  ctx: ClusterContext,
  zxid: bigint,
  options: RestoreOptions,
): Promise<readonly PinnedBackupObject[]> {
  let firstAfter: Manifest | undefined
  let lastBefore: Manifest | undefined
  for await (const manifest of listTrustedBackups(ctx)) {
    const object = manifest.objects.find(candidate => hasObjectKind(candidate, 'zookeeper-files'))
    if (!object) continue
    if (BigInt(object.content.exactAt) >= zxid) {
      firstAfter = manifest
      continue
    }
    lastBefore = manifest
    break
  }

  const manifests = [firstAfter, lastBefore].filter(manifest => manifest !== undefined)
  if (manifests.length === 0) return []
  const { where } = await ctx.store()
  return manifests.map(manifest => pinFirstBackupObjectOfKind(where, manifest, 'zookeeper-files', options).source)
}

/**
 * Returns the newest backup that has lasting znodes below the path, or else the newest that has the path at all.
 * @throws DcosctlError USAGE if they are encrypted, and no key is given
 */
export async function findBackupWithPath(
  ctx: ClusterContext,
  path: string,
  options: RestoreOptions,
): Promise<Manifest | undefined> {
  let withPathAlone: Manifest | undefined
  for await (const manifest of listTrustedBackups(ctx)) {
    if (!manifest.objects.some(({ content }) => isZookeeperObjectKind(content.kind))) continue
    const { source } = await findZookeeperObject(ctx, manifest, options)
    const { wanted } = await readBackedUpSubtree(ctx, {
      source,
      at: null,
      path,
      into: path,
      how: 'merge',
      removesUpTo: '0x0',
    })
    if (wanted.znodes.size > 1) return manifest
    if (wanted.znodes.size === 1) withPathAlone ??= manifest
  }
  return withPathAlone
}

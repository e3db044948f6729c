// Finds, for each app or for one path, the last backup taken before it changed. The given backup may already contain
// the damage.

import { withScratchFolder } from '../../base/files/scratch-folder.ts'
import { formatCount, formatShortList } from '../../base/text/format.ts'
import { withWaitIndicator } from '../../base/text/waiting.ts'
import { formatBulletPoints } from '../../base/text/wrap.ts'
import { isWithinGroup } from '../../clients/marathon/ids.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import { diffDataTrees } from '../../formats/zookeeper/diff-states.ts'
import { isZookeeperObjectKind } from '../../plan/backup-objects.ts'
import { subtreeMatcher } from '../inspect/subtree.ts'
import { type LoadedDiffSide, loadDiffSide } from './diff-side.ts'
import { openBackupDiffSource } from './open-diff-source.ts'
import { diffResources } from './resources.ts'

export type ZnodePathOrAppGroup = { readonly path: string } | { readonly group: string }

/** The time limit for searching older backups. The result is only a hint, and a large ZooKeeper is slow to read. */
const searchTimeoutMs = 15_000
const maxBackupsSearched = 31
const maxShown = 5

/**
 * Lists the older backups that differ from this one, or returns '' if none does. The search ends at a backup that can't
 * be opened.
 */
export async function describeLastBackupsBeforeChange(
  ctx: ClusterContext,
  laterBackupName: string,
  scope: ZnodePathOrAppGroup,
  ageKeyPath: string | undefined,
): Promise<string> {
  const changes = new Map<string, string>()
  const startMs = performance.now()
  const withLoaded = (name: string, onLoaded: (loadedSide: LoadedDiffSide) => Promise<void>) =>
    withLoadedBackup(ctx, name, 'path' in scope, ageKeyPath, onLoaded)
  const searchPromise = withLoaded(laterBackupName, async laterSide => {
    for await (const olderBackupName of listOlderBackups(ctx, laterSide.name)) {
      await withLoaded(olderBackupName, async earlierSide => {
        for (const [appIdOrPath, changeText] of await differences(earlierSide, laterSide, scope))
          if (!changes.has(appIdOrPath)) changes.set(appIdOrPath, `${appIdOrPath}: ${olderBackupName} (${changeText})`)
      })
      if (changes.size >= ('path' in scope ? 1 : maxShown) || performance.now() - startMs > searchTimeoutMs) return
    }
  })
  await withWaitIndicator('the backups before', laterBackupName, searchPromise).catch(() => undefined)
  const bulletLines = formatBulletPoints([...changes.values()].slice(0, maxShown))
  return changes.size === 0
    ? ''
    : ['This backup may hold the damage already. The last ones before a change:', ...bulletLines].join('\n')
}

/** Finds the newest backup that has each app. The search ends at one that can't be opened, which gets the rest. */
export async function findBackupsOfApps(ctx: ClusterContext, appIds: readonly string[], notAfter?: string) {
  const found = new Map<string, { readonly backup: string; readonly isRead: boolean }>()
  const startMs = performance.now()
  for await (const backup of listOlderBackups(ctx)) {
    if (notAfter !== undefined && backup > notAfter) continue
    const missing = appIds.filter(id => !found.has(id))
    if (missing.length === 0 || performance.now() - startMs > searchTimeoutMs) break
    await withLoadedBackup(ctx, backup, false, undefined, async ({ resources }) => {
      for (const id of missing)
        if (resources.some(({ items }) => items.has(id))) found.set(id, { backup, isRead: true })
    }).catch(() => {
      for (const id of missing) found.set(id, { backup, isRead: false })
    })
  }
  return found
}

async function withLoadedBackup(
  ctx: ClusterContext,
  name: string,
  wantsZookeeper: boolean,
  ageKeyPath: string | undefined,
  onLoaded: (loadedSide: LoadedDiffSide) => Promise<void>,
): Promise<void> {
  const diffSource = await openBackupDiffSource(ctx, await ctx.store(), name, ageKeyPath)
  const objects = diffSource.objects.filter(({ kind }) =>
    wantsZookeeper ? isZookeeperObjectKind(kind) : kind === 'marathon-groups',
  )
  await withScratchFolder(objects[0]?.plainBytes ?? 0, async scratchFolder =>
    onLoaded(await loadDiffSide({ ...diffSource, objects }, scratchFolder, () => {})),
  )
}

/** Yields the backups that have a trusted signature, newest first: all, or those that are older than the one named. */
async function* listOlderBackups(ctx: ClusterContext, referenceBackupName?: string): AsyncGenerator<string> {
  let searchedBackupCount = 0
  let isOlder = referenceBackupName === undefined
  for await (const catalogEntry of (await getBackupCatalog(ctx)).newestFirst()) {
    if (isOlder && catalogEntry.kind === 'whole' && catalogEntry.signed.by === 'trusted') yield catalogEntry.backup
    if (isOlder && ++searchedBackupCount === maxBackupsSearched) return
    isOlder ||= catalogEntry.backup === referenceBackupName
  }
}

/** Returns what was deleted or changed since the earlier backup. Additions don't count as damage. */
async function differences(
  earlierSide: LoadedDiffSide,
  laterSide: LoadedDiffSide,
  scope: ZnodePathOrAppGroup,
): Promise<readonly (readonly [what: string, how: string])[]> {
  if ('group' in scope)
    return diffResources(earlierSide.resources, laterSide.resources)
      .filter(({ name, change }) => change !== 'added' && name.startsWith('/') && isWithinGroup(name, scope.group))
      .map(({ name, change: kind, fields }) => [
        name,
        kind === 'removed' ? 'deleted since' : `changed since: ${formatShortList(fields.map(({ field }) => field))}`,
      ])
  if (!earlierSide.zookeeper || !laterSide.zookeeper) return []
  const counts = { deleted: 0, changed: 0 }
  const znodeDiffs = diffDataTrees(earlierSide.zookeeper.state, laterSide.zookeeper.state, subtreeMatcher(scope.path))
  for await (const { change: kind, ephemeral } of znodeDiffs)
    if (!ephemeral && kind !== 'created' && kind !== 'stat') counts[kind === 'deleted' ? 'deleted' : 'changed']++
  const changeCountsText = `${formatCount(counts.deleted, 'znode')} deleted since, ${counts.changed} changed`
  return counts.deleted + counts.changed === 0 ? [] : [[scope.path, changeCountsText]]
}

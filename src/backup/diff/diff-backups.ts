// Runs `backup diff`.

import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { Writable } from 'node:stream'
import { DcosctlError, usageError } from '../../base/errors.ts'
import { withScratchFolder } from '../../base/files/scratch-folder.ts'
import { suggest, toFlags } from '../../base/text/suggestion.ts'
import { formatBulletPoints, wrapReportLine } from '../../base/text/wrap.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getContextForStore, suggestInStore } from '../../cluster/context/stores.ts'
import { findPathWithoutChroot } from '../../formats/zookeeper/chroot.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { diffDataTrees, type ZnodeDifference } from '../../formats/zookeeper/diff-states.ts'
import { suggestUndelete } from '../../plan/facts/undelete.ts'
import { subtreeMatcher } from '../inspect/subtree.ts'
import { writeLines } from '../inspect/write-lines.ts'
import { findStoreThatHasBackup } from '../read/locate-backup.ts'
import { DeletedSubtrees } from './deleted-subtrees.ts'
import { type DiffSource, type LoadedDiffSide, loadDiffSide } from './diff-side.ts'
import { formatDiffReport } from './diff-text.ts'
import { describeLastBackupsBeforeChange } from './earlier-states.ts'
import { openBackupDiffSource, openLiveDiffSource } from './open-diff-source.ts'
import { diffResources, findResourceKindsOnOneSideOnly, type ResourceChange } from './resources.ts'
import { ZnodeDiffSummary } from './znode-summary.ts'

export interface DiffFlags {
  readonly path?: string | undefined
  readonly all: boolean
  readonly stat: boolean
  readonly store?: string | undefined
  readonly identity?: string | undefined
  readonly exitCode: boolean
  readonly json: boolean
}

const live = 'live'
const maxShownNames = 5
const maxShownResources = 20

/**
 * Compares two backups, or a backup and the live cluster.
 * @returns an error only if `--exit-code` is set and there is a difference
 */
export async function diffBackups(
  ctx: ClusterContext,
  backupNamesOrLive: readonly [string, string],
  flags: DiffFlags,
  outputStream: Writable,
): Promise<DcosctlError | undefined> {
  if (flags.path !== undefined && !flags.path.startsWith('/'))
    throw usageError(`--path ${flags.path}: a path starts with /.`)
  const { source: oldSource, ctx: oldStoreCtx } = await resolveDiffSource(ctx, backupNamesOrLive[0], flags)
  const { source: newSource } = await resolveDiffSource(ctx, backupNamesOrLive[1], flags)
  const progressLine = ctx.reporter.startProgress()
  const hasDifferences = await withScratchFolder(estimateScratchBytes([oldSource, newSource]), async folder => {
    const sides = await openBoth([oldSource, newSource], folder, progressLine.show).finally(() => progressLine.close())
    return flags.json ? writeJson(sides, flags, outputStream) : writeText(oldStoreCtx, sides, flags, outputStream)
  })
  if (!hasDifferences || !flags.exitCode) return undefined
  return new DcosctlError('CHECK_FAILED', {
    what: `${backupNamesOrLive[0]} and ${backupNamesOrLive[1]} differ.`,
    state: 'Nothing was changed.',
  })
}

/** Resolves a backup name or `live`. The returned context uses the store that has the backup. */
async function resolveDiffSource(
  mainCtx: ClusterContext,
  name: string,
  diffFlags: DiffFlags,
): Promise<{ readonly source: DiffSource; readonly ctx: ClusterContext }> {
  if (name === live) return { source: await openLiveDiffSource(mainCtx, new AbortController().signal), ctx: mainCtx }
  const { backup: backupName, store } = await findStoreThatHasBackup(mainCtx, name, diffFlags.store)
  const ctx = getContextForStore(mainCtx, store)
  return { source: await openBackupDiffSource(ctx, await ctx.store(), backupName, diffFlags.identity), ctx }
}

/** Returns the total size of ZooKeeper's files. A live cluster counts as 0, because its size is unknown. */
const estimateScratchBytes = (diffSources: readonly DiffSource[]): number =>
  diffSources
    .flatMap(({ objects }) => objects)
    .filter(({ kind }) => kind === 'zookeeper-files')
    .reduce((totalBytes, { plainBytes = 0 }) => totalBytes + plainBytes, 0)

type Sides = readonly [LoadedDiffSide, LoadedDiffSide]

async function openBoth(
  sources: readonly [DiffSource, DiffSource],
  scratchFolder: string,
  log: (progressText: string) => void,
): Promise<Sides> {
  const sideFolders = [join(scratchFolder, 'before'), join(scratchFolder, 'after')] as const
  for (const sideFolder of sideFolders) await mkdir(sideFolder, { mode: 0o700 })
  return [await loadDiffSide(sources[0], sideFolders[0], log), await loadDiffSide(sources[1], sideFolders[1], log)]
}

/** Yields the znodes that differ, or nothing if one side has no ZooKeeper files. */
async function* znodeDifferences([oldSide, newSide]: Sides, path: string | undefined): AsyncGenerator<ZnodeDifference> {
  if (!oldSide.zookeeper || !newSide.zookeeper) return
  const isInSubtree = path === undefined ? undefined : subtreeMatcher(path)
  yield* diffDataTrees(oldSide.zookeeper.state, newSide.zookeeper.state, isInSubtree)
}

const createSummary = (diffSides: Sides, { path, stat }: DiffFlags, maxExamples: number): ZnodeDiffSummary =>
  new ZnodeDiffSummary({ rootPath: path, stat, maxExamples, isBelowChroot: diffSides.some(({ chroot }) => chroot) })

const resourceChanges = ([oldSide, newSide]: Sides, { path }: DiffFlags): readonly ResourceChange[] =>
  path === undefined ? diffResources(oldSide.resources, newSide.resources) : []

async function writeText(ctx: ClusterContext, sides: Sides, flags: DiffFlags, output: Writable): Promise<boolean> {
  const { all, stat: comparesStat, path } = flags
  const [oldSide, after] = sides
  const znodeSummary = createSummary(sides, flags, all ? Number.POSITIVE_INFINITY : maxShownNames)
  const deleted = new DeletedSubtrees()
  for await (const difference of znodeDifferences(sides, path)) {
    const isPersistentDeleted = znodeSummary.add(difference) && difference.change === 'deleted' && !difference.ephemeral
    if (isPersistentDeleted) deleted.add(difference.path)
  }
  const changes = resourceChanges(sides, flags)
  const reportText = formatDiffReport({
    oldSide,
    after,
    resourceChanges: changes,
    withStat: comparesStat,
    comparesResources: path === undefined,
    subtreeChanges: znodeSummary.groups,
    routineChanges: znodeSummary.separate,
    maxShownPerKind: all ? Number.POSITIVE_INFINITY : maxShownResources,
  })
  await writeLines([reportText], output)
  const pathWithoutChroot = path && znodeSummary.groups.length === 0 && findPathWithoutChroot(path, after.chroot ?? '')
  if (pathWithoutChroot) {
    const chrootSuggestion = suggest`Paths are below the chroot, so you may have to leave out ${after.chroot ?? ''}:  --path ${pathWithoutChroot}`
    ctx.reporter.note(`\n${wrapReportLine(chrootSuggestion).join('\n')}`)
  }
  const isAgainstLive = after.name === live && oldSide.name !== live
  const nextStepsText =
    isAgainstLive && !flags.exitCode && (await suggestStepsAfterDiff(ctx, oldSide.name, { deleted, changes }, flags))
  if (nextStepsText) ctx.reporter.note(`\n${suggestInStore(flags.store, nextStepsText)}`)
  return changes.length + znodeSummary.groups.length > 0
}

/** Writes the two sides first, then each difference as it is found. */
async function writeJson(loadedDiffSides: Sides, diffFlags: DiffFlags, outputStream: Writable): Promise<boolean> {
  const changedResources = resourceChanges(loadedDiffSides, diffFlags)
  const znodeSummary = createSummary(loadedDiffSides, diffFlags, 0)
  async function* lines() {
    yield JSON.stringify(sidesJson(loadedDiffSides))
    for (const resourceChange of changedResources) yield JSON.stringify(resourceChange)
    for await (const znodeDifference of znodeDifferences(loadedDiffSides, diffFlags.path))
      if (znodeSummary.add(znodeDifference)) yield JSON.stringify(znodeJson(znodeDifference))
  }
  await writeLines(lines(), outputStream)
  return changedResources.length + znodeSummary.groups.length > 0
}

const sidesJson = ([oldSide, newSide]: Sides) => ({
  before: sideJson(oldSide),
  after: sideJson(newSide),
  notCompared: findResourceKindsOnOneSideOnly(oldSide.resources, newSide.resources),
})

const sideJson = ({ name, zookeeper }: LoadedDiffSide) => ({
  name,
  zookeeper: zookeeper
    ? { zxid: formatHex(zookeeper.zxid), znodes: zookeeper.znodes, ...(zookeeper.isInexact && { inexact: true }) }
    : null,
})

function znodeJson({ path, change, ephemeral, before, after }: ZnodeDifference) {
  const summarizeZnode = (znode: ZnodeDifference['before']) => {
    if (!znode) return undefined
    const { bytes: byteCount, version, mzxid, mtime } = znode
    return { bytes: byteCount, version, mzxid: formatHex(mzxid), mtime }
  }
  return { kind: 'znode', path, change, ephemeral, before: summarizeZnode(before), after: summarizeZnode(after) }
}

/** Matches the root znodes of services that delete their own znodes all the time. */
const serviceRootPattern = /^\/(marathon|metronome|mesos|dcosctl|zookeeper)$/

/** Returns suggestions for restoring what is missing, or '' if there are none. */
async function suggestStepsAfterDiff(
  ctx: ClusterContext,
  oldBackupName: string,
  { deleted, changes }: { readonly deleted: DeletedSubtrees; readonly changes: readonly ResourceChange[] },
  { path, identity }: DiffFlags,
): Promise<string> {
  const places = [...deleted.findPlaces()].filter(([top]) => path !== undefined || !serviceRootPattern.test(top))
  const suggestRestoring = (only: string) =>
    suggest`unless it was meant to go, restore what is missing:  dcosctl restore ${oldBackupName} --only ${only} ${toFlags({ 'age-identity': identity })}`

  // An undelete also brings back what was written after the backup.
  const suggestions = places
    .slice(0, maxShownNames)
    .flatMap(([top, place]) => [suggestUndelete(ctx.file, place) ?? [], suggestRestoring(`path:${path ?? top}`)].flat())
  const hasRemovedApps = changes.some(({ name, change }) => name.startsWith('/') && change === 'removed')
  if (hasRemovedApps) suggestions.push(suggestRestoring('marathon'))

  if (suggestions.length > 0) return ['Try this:', ...formatBulletPoints(suggestions)].join('\n')
  return describeLastBackupsBeforeChange(ctx, oldBackupName, path === undefined ? { group: '/' } : { path }, identity)
}

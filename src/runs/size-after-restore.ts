// Makes the size that a finished restore, rollback or recovery has left the normal one, for all who share the store.
import { ensureSigningKey } from '../backup/create/signature-notes.ts'
import { errorMessage, OperationError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { wrapReportLine } from '../base/text/wrap.ts'
import { getChroot } from '../cluster/config/connect.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { getContextForStore, listStoreNames, withStoreTimeLimit } from '../cluster/context/stores.ts'
import { measureLivePart } from '../cluster/discovery/live-sizes.ts'
import { getBackupCatalog } from '../cluster/discovery/newest-backup.ts'
import { invalidateRequestCache } from '../cluster/discovery/request-cache.ts'
import type { RunState } from '../engine/state.ts'
import { parseOnlyFlag } from '../operations/restore/options.ts'
import { leavesSomeOf, listRestoredParts } from '../operations/restore/restored-parts.ts'
import { getRunbookTraits } from '../plan/runbooks.ts'
import { listSteps } from '../plan/types.ts'
import {
  type CountedPart,
  countedParts,
  findLoss,
  formatLoss,
  lossRiskName,
  type NormalSize,
  shrinkLimit,
} from '../store/loss.ts'
import { findNormalSizes } from '../store/normal-size.ts'
import { writeNormalSizeRecord } from '../store/normal-size-record.ts'

type Print = (text: string) => void

/** Never throws, because a restore must work with a store that it may only read. */
export async function recordSizeAfterRestore(
  ctx: ClusterContext,
  { run, plan }: RunState,
  print: Print,
): Promise<void> {
  const parts = listPartsOfPlan(plan)
  if (parts.length === 0 || !ctx.file.store) return
  invalidateRequestCache(ctx)
  const notes = new Set<string>()
  const recordIn = (name: string) =>
    withStoreTimeLimit(recordInStore(getContextForStore(ctx, name), { run, plan }, parts, note => notes.add(note)))
  const [inMain] = await Promise.allSettled(listStoreNames(ctx).map(recordIn))
  for (const note of notes) print(note)
  if (inMain?.status !== 'rejected') return
  const warning = suggest`Warning: the store was not told of this restore: ${errorMessage(inMain.reason)}. If the next backup is suspect:  dcosctl backup --accept ${lossRiskName} --reason '…'`
  print(wrapReportLine(warning).join('\n'))
}

/** A restore that has changed nothing says nothing about a loss. */
function listPartsOfPlan(plan: RunState['plan']): readonly CountedPart[] {
  if (listSteps(plan).length === 0) return []
  const { keepsZookeeperData, replacesMasters } = getRunbookTraits(plan)
  if (keepsZookeeperData || replacesMasters) return countedParts
  const { madeFrom } = plan
  return madeFrom?.command === 'restore' && madeFrom.backup !== null
    ? listRestoredParts(parseOnlyFlag(madeFrom.only))
    : []
}

/** Returns how much a restore of only some of the part has deleted, or undefined for a restore of all of it. */
function countDeletedByPartialRestore(plan: RunState['plan'], part: CountedPart): number | undefined {
  const { madeFrom } = plan
  if (madeFrom?.command !== 'restore' || !leavesSomeOf(part, parseOnlyFlag(madeFrom.only))) return undefined
  if (part !== 'znodes') return listSteps(plan).filter(({ action }) => action.do === 'remove-app').length
  const losses = plan.notes.flatMap(note => note.losses ?? [])
  return losses.reduce((sum, { count = 0, newestCzxid }) => sum + (newestCzxid === undefined ? 0 : count), 0)
}

/** Writes only if there is a loss to end: one in the newest backup, or one that the restore has made. */
async function recordInStore(
  ctx: ClusterContext,
  { run, plan }: Pick<RunState, 'run' | 'plan'>,
  parts: readonly CountedPart[],
  print: Print,
): Promise<void> {
  const catalog = await getBackupCatalog(ctx)
  const { newest, sizes, openLosses, otherZnodes } = await findNormalSizes(catalog, getChroot(ctx.file))
  const changed: { [P in CountedPart]?: NormalSize } = {}
  const notes: string[] = []
  for (const part of parts) {
    const normal = sizes[part]
    if (!normal) continue
    // A scheduler may still be stopped. Then the next backup sets its size.
    const live = await measureLivePart(ctx, part, normal, otherZnodes).catch(() => undefined)
    const limit = ctx.file.checks.limits[shrinkLimit.id]
    const loss = live && findLoss(part, live, normal, limit)
    // Who restores the most urgent path first has not accepted the loss of the others.
    const deleted = countDeletedByPartialRestore(plan, part)
    const wasLostBefore = loss && findLoss(part, { ...live, atMost: live.atMost + (deleted ?? 0) }, normal, limit)
    if (deleted !== undefined && (!live || wasLostBefore || (live.isInDoubt && deleted === 0))) continue
    const { atLeast = 0, atMost = 0, zxid } = live ?? {}
    const { zxid: _, topLevel: _before, ...withoutZxid } = normal
    // New servers may count from a lower zxid, which must not look like a loss.
    const base = { ...withoutZxid, ...(zxid && { zxid }), ...(live?.topLevel && { topLevel: live.topLevel }) }
    if (!live || loss || live.isInDoubt) changed[part] = { ...base, atLeast, atMost, isAfterRestore: true }
    else if (openLosses.some(open => open.part === part)) changed[part] = base
    if (loss) notes.push(`From now on, this counts as normal: ${formatLoss(loss)}.`)
  }
  const entry = newest === undefined ? undefined : await catalog.get(newest)
  if (entry?.kind !== 'whole' || Object.keys(changed).length === 0) return
  await ensureSigningKey(ctx, print)
  const key = await ctx.signing.ownOrNewKey()
  if (key.kind !== 'usable') throw new OperationError(`${key.path} can't be used`)
  const record = { backup: entry.backup, run, sizes: { ...entry.sizesAfterRestore, ...changed } }
  await writeNormalSizeRecord(await ctx.store(), ctx.file.cluster, record, key.key)
  for (const note of notes) print(wrapReportLine(note).join('\n'))
}

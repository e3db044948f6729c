// Makes the size that a finished restore, rollback or recovery has left the normal one, for all who share the store.

import { ensureSigningKey } from '../backup/create/signature-notes.ts'
import { errorMessage, OperationError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { wrapReportLine } from '../base/text/wrap.ts'
import type { BatchClient } from '../clients/zookeeper/batch/client.ts'
import { opCodes } from '../clients/zookeeper/batch/protocol.ts'
import { readCzxid } from '../clients/zookeeper/batch/stat.ts'
import { getChroot } from '../cluster/config/connect.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { getContextForStore, listStoreNames, withStoreTimeLimit } from '../cluster/context/stores.ts'
import { measureLivePart } from '../cluster/discovery/live-sizes.ts'
import { invalidateRequestCache } from '../cluster/discovery/request-cache.ts'
import { getBackupCatalog } from '../cluster/discovery/store/newest-backup.ts'
import { withBatchClient } from '../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import type { RunState } from '../engine/state.ts'
import { isAtOrBelow, pathToByteString } from '../formats/zookeeper/znode-path.ts'
import { parseOnlyFlag } from '../operations/restore/options.ts'
import { leavesSomeOf, listRestoredParts } from '../operations/restore/restored-parts.ts'
import { getRunbookTraits } from '../plan/runbooks.ts'
import { listSteps } from '../plan/types.ts'
import {
  type CountedPart,
  countedParts,
  formatLoss,
  lossRiskName,
  type NormalSize,
  shrinkLimit,
} from '../store/loss.ts'
import { findNormalSizes, type NormalSizes } from '../store/normal-size.ts'
import { writeNormalSizeRecord } from '../store/normal-size-record.ts'
import { findSizeAfterRestore } from '../store/restored-size.ts'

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
  if (part !== 'znodes') return listSteps(plan).filter(({ action }) => action.type === 'remove-app').length
  const losses = plan.notes.flatMap(note => note.losses ?? [])
  return losses.reduce((sum, { count = 0, newestCzxid }) => sum + (newestCzxid === undefined ? 0 : count), 0)
}

/** Writes only if there is a copy to note, or a loss to end: one in the newest backup, or one that the restore has made. */
async function recordInStore(
  ctx: ClusterContext,
  { run, plan }: Pick<RunState, 'run' | 'plan'>,
  parts: readonly CountedPart[],
  print: Print,
): Promise<void> {
  const catalog = await getBackupCatalog(ctx)
  const before = await findNormalSizes(catalog, getChroot(ctx.file))
  const entry = before.newest === undefined ? undefined : await catalog.get(before.newest)
  if (entry?.kind !== 'whole') return

  const newCopies = await findNewCopies(ctx, plan, before)
  const lately = { ...before, copies: [...before.copies, ...newCopies.map(path => ({ path }))] }
  const limitPercent = ctx.file.checks.limits[shrinkLimit.id] ?? shrinkLimit.usual
  const changed: { [P in CountedPart]?: NormalSize } = {}
  const notes: string[] = []
  for (const part of parts) {
    const normal = before.sizes[part]
    if (!normal) continue
    // A scheduler may still be stopped. Then the next backup sets its size.
    const live = await measureLivePart(ctx, part, normal, lately).catch(() => undefined)
    const openLoss = before.openLosses.find(open => open.part === part)
    const restore = { path: getWrittenPath(plan), deleted: countDeletedByPartialRestore(plan, part) }
    const outcome = findSizeAfterRestore({ part, normal, live, openLoss, limitPercent }, restore)
    if (outcome) changed[part] = outcome.size
    if (outcome?.loss) notes.push(`From now on, this counts as normal: ${formatLoss(outcome.loss)}.`)
  }
  if (Object.keys(changed).length + newCopies.length === 0) return

  await ensureSigningKey(ctx, print)
  const key = await ctx.signing.ownOrNewKey()
  if (key.kind !== 'usable') throw new OperationError(`${key.path} can't be used`)
  const { sizes, copies = [] } = entry.afterRestore ?? {}
  const record = { backup: entry.backup, run, sizes: { ...sizes, ...changed }, copies: [...copies, ...newCopies] }
  await writeNormalSizeRecord(await ctx.store(), ctx.file.cluster, record, key.key)
  for (const note of notes) print(wrapReportLine(note).join('\n'))
}

function getRestoredPath({ madeFrom }: RunState['plan']): string {
  const scope = madeFrom?.command === 'restore' ? parseOnlyFlag(madeFrom.only) : undefined
  return scope?.kind === 'path' ? scope.path : '/'
}

const getIntoPath = ({ madeFrom }: RunState['plan']): string | undefined =>
  (madeFrom?.command === 'restore' && madeFrom.into) || undefined

const getWrittenPath = (plan: RunState['plan']): string => getIntoPath(plan) ?? getRestoredPath(plan)

/** `--into` makes a copy, unless its path was there before, or it puts data back to where that was. */
async function findNewCopies(
  ctx: ClusterContext,
  plan: RunState['plan'],
  { sizes, copies }: NormalSizes,
): Promise<readonly string[]> {
  const into = getIntoPath(plan)
  const { census, zxid = '0x0' } = sizes.znodes ?? {}
  if (into === undefined || copies.some(({ path }) => isAtOrBelow(getRestoredPath(plan), path))) return []
  if (copies.some(({ path }) => path === into)) return [into]

  const known = (census?.units ?? []).flatMap(({ path, bulk = path, essentials = [] }) => [bulk, ...essentials])
  if (known.some(path => isAtOrBelow(path, into))) return []

  const readStat = (client: BatchClient) =>
    client.call(opCodes.exists, `look for ${into}`, writer => writer.string(pathToByteString(into)).boolean(false))
  const czxid = await withBatchClient(ctx, async client => {
    const { bytes, pos, end } = await readStat(client)
    return readCzxid(bytes.subarray(pos, end))
  }).catch(() => undefined)
  return czxid !== undefined && czxid > BigInt(zxid) ? [into] : []
}

// What a plan loses, as data, and whether that is more than an approved plan lost. Pure.

import { z } from 'zod'
import { formatShortList } from '../base/text/format.ts'
import { zxidSchema } from './values.ts'

/** With only `what`, it happens or not. */
export const lossSchema = z.strictObject({
  /** Such as `the outage of /shop/web`. Saved plans are matched by it, so its wording must stay. */
  what: z.string(),
  items: z.array(z.string()).readonly().exactOptional(),
  count: z.int().min(0).exactOptional(),
  isUnknown: z.literal(true).exactOptional(),
  /** Set if it may happen, and the plan only warns of it. */
  isWarning: z.literal(true).exactOptional(),
  /** For znodes: the zxid that created the newest of them. Equally many could otherwise be other ones. */
  newestCzxid: zxidSchema.exactOptional(),
})
export type Loss = Readonly<z.infer<typeof lossSchema>>

/** The names of what is lost, their number, or that nobody can tell. */
export type Extent = readonly string[] | number | 'unknown'

/** More are only counted, since a plan is saved and journaled whole. */
const maxItems = 10_000

export function toLoss(what: string, extent: Extent): Loss {
  if (extent === 'unknown') return { what, isUnknown: true }
  if (typeof extent === 'number') return { what, count: extent }
  return extent.length > maxItems ? { what, count: extent.length } : { what, items: extent }
}

export const znodeDeletionLoss = (count: number, newestCzxid: string): Loss => ({
  what: 'the deletion of znodes',
  count,
  newestCzxid,
})

export const appDeletionLoss = 'the deletion of apps'
export const volumesLoss = 'the loss of persistent volumes'
export const restartedTasksLoss = 'the end of tasks that were started again since the backup'

const sumCounts = (losses: readonly Loss[]): number =>
  losses.reduce((sum, { count = 0, items = [] }) => sum + count + items.length, 0)

/** An approved loss of unknown size covers any. */
function describeGrowth(what: string, approved: readonly Loss[], losses: readonly Loss[]): string | [] {
  if (approved.length === 0) return `${what} is not in the plan`
  if (approved.some(({ isUnknown }) => isUnknown)) return []
  if (losses.some(({ isUnknown }) => isUnknown)) return `${what}: ${sumCounts(approved)} in the plan, and unknown now`
  if (sumCounts(losses) > sumCounts(approved))
    return `${what}: ${sumCounts(approved)} in the plan, and ${sumCounts(losses)} now`
  const isNewer = (loss: Loss) =>
    approved.every(({ newestCzxid }) => BigInt(loss.newestCzxid ?? 0) > BigInt(newestCzxid ?? 0))
  if (losses.some(isNewer)) return `${what}: some are newer than those in the plan`
  const approvedItems = new Set(approved.flatMap(({ items = [] }) => items))
  const others = losses.flatMap(({ items = [] }) => items.filter(item => !approvedItems.has(item)))
  return others.length > 0 && approved.every(({ items }) => items)
    ? `${what}: the plan lacks ${formatShortList(others)}`
    : []
}

export function listLargerLosses(approved: readonly Loss[], losses: readonly Loss[]): readonly string[] {
  const approvedByWhat = Map.groupBy(approved, ({ what }) => what)
  return [...Map.groupBy(losses, ({ what }) => what)].flatMap(([what, group]) =>
    describeGrowth(what, approvedByWhat.get(what) ?? [], group),
  )
}

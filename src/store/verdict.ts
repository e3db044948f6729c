// Judges the sizes of a new backup. The result stands in its manifest. Pure.

import type { LossFields } from './backup-writer.ts'
import { toStoredCensus } from './census.ts'
import { findDoubts, type RecentSizes } from './doubts.ts'
import { type ByPart, type CountedPart, countedParts, findLosses, type PartSize, shrinkLimit } from './loss.ts'
import type { NormalSizes } from './normal-size.ts'

interface Circumstances {
  readonly limitPercent?: number | undefined
  readonly nowMs: number
  readonly lossAccepted?: LossFields['lossAccepted']
}

/** @param normal or why it could not be read */
export function judgeSizes(
  now: ByPart<PartSize>,
  normal: NormalSizes | string,
  { limitPercent = shrinkLimit.usual, nowMs, lossAccepted }: Circumstances,
): LossFields {
  const own = { ...(now.znodes?.census && { census: toStoredCensus(now.znodes.census) }) }
  if (typeof normal === 'string') return lossAccepted ? { ...own, lossAccepted } : { ...own, notCompared: normal }

  const losses = findLosses(now, normal.sizes, limitPercent)
  const judged = { ...own, ...(losses.length > 0 && { losses }) }
  if (lossAccepted) return { ...judged, lossAccepted }

  const review = (part: CountedPart): RecentSizes => {
    const [size, normalSize] = [now[part], normal.sizes[part]]
    if (size && normalSize && !losses.some(loss => loss.part === part))
      return findDoubts(part, size, normalSize, normal, { limitPercent, nowMs })
    return { peaks: normal.peaks.filter(peak => peak.part === part), doubts: [] }
  }
  const reviews = countedParts.map(review)
  const [peaks, doubts] = [reviews.flatMap(each => each.peaks), reviews.flatMap(each => each.doubts)]
  return { ...judged, ...(peaks.length > 0 && { peaks }), ...(doubts.length > 0 && { doubts }) }
}

// Plans and describes the restore of sequence counters. ZooKeeper has no request that sets one: it rises by one step
// for each child that is created, so a high counter takes hours.

import { formatRoughDuration } from '../../../base/text/durations.ts'
import { formatBytes, formatCount, formatShortList } from '../../../base/text/format.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { getParentZnodePath } from '../../../formats/zookeeper/znode-path.ts'
import type { DesiredSubtree } from './desired-subtree.ts'

/** The sequence counter of the znode at `path` is behind the backup's by this many steps. */
export interface CounterGap {
  readonly path: ByteString
  readonly size: number
  /** Set if an application needs it closed, however long that takes. */
  readonly isNeeded?: true
}

export interface PlannedCounters {
  /** The counters to raise, so that no sequential child reuses a number. */
  readonly counters: readonly CounterGap[]
  /** The counters that stay behind, because of `--skip-counters-above`. */
  readonly skippedCounters: readonly CounterGap[]
}

/** Decides which gaps are closed. */
export function planCounters(
  counterGaps: readonly CounterGap[],
  { znodes }: DesiredSubtree,
  skipCountersAbove = Infinity,
): PlannedCounters {
  const hasContainers = counterGaps.some(({ path }) => znodes.get(path)?.kind === 'container')
  const pathsWithChildren = new Set(hasContainers ? znodes.keys().map(getParentZnodePath) : [])
  const counterIncrements = counterGaps.flatMap(({ path, size }): readonly CounterGap[] => {
    const znode = znodes.get(path)
    if (znode?.isCounterNeeded) return [{ path, size, isNeeded: true }]
    if (znode?.kind !== 'container' || pathsWithChildren.has(path)) return [{ path, size }]
    // Within a minute of its first step, the server deletes an empty container and its counter (ContainerManager.java).
    return size === znode.createdCount ? [{ path, size: 1 }] : []
  })
  return {
    counters: counterIncrements.filter(({ size, isNeeded }) => isNeeded || size <= skipCountersAbove),
    skippedCounters: counterIncrements.filter(({ size, isNeeded }) => !isNeeded && size > skipCountersAbove),
  }
}

/** A plan may not write, so it can't measure. On two cores, three overloaded members were slow, and one idle server fast. */
const stepsPerSecond = { slow: 2_000, fast: 20_000 }
/** What a step adds to the transaction log, besides the parent's path twice. */
const logBytesPerStep = 100
/** Up to this many steps are not worth a warning. */
const quickSteps = 100_000

const formatGaps = (gaps: readonly CounterGap[]): string =>
  formatShortList(gaps.toSorted((a, b) => b.size - a.size).map(({ path, size }) => `${znodeKeyToPath(path)} (${size})`))

/** Returns the notes of the plan. */
export function describeCounters({ counters, skippedCounters }: PlannedCounters): readonly string[] {
  const totalIncrementCount = counters.reduce((incrementsSoFar, { size }) => incrementsSoFar + size, 0)
  const notes: string[] = []
  if (totalIncrementCount > 0)
    notes.push(
      `Sequence numbers continue where they were. To get there, dcosctl creates and deletes ${formatCount(totalIncrementCount, 'temporary znode')} below ${formatCount(counters.length, 'parent')}.`,
    )
  if (totalIncrementCount > quickSteps) {
    const txnLogBytes = counters.reduce((sum, { path, size }) => sum + size * (logBytesPerStep + 2 * path.length), 0)
    const largestGapSize = counters.reduce(
      (largest, { size, isNeeded }) => (isNeeded ? largest : Math.max(largest, size)),
      0,
    )
    notes.push(
      `THAT TAKES ${formatRoughDuration(totalIncrementCount / stepsPerSecond.fast)} TO ${formatRoughDuration(totalIncrementCount / stepsPerSecond.slow)}, and writes about ${formatBytes(txnLogBytes)} of log on each server. Keep the clients stopped until it ends. Steps: ${formatGaps(counters)}.`,
    )
    if (counters.reduce((sum, { size, isNeeded }) => (isNeeded ? sum : sum + size), 0) > quickSteps)
      notes.push(
        `If their clients don't mind numbers that start again, leave out the high counters:  --skip-counters-above ${largestGapSize > quickSteps ? quickSteps : 0}`,
      )
  }
  if (skippedCounters.length > 0)
    notes.push(
      `NOT restored: ${formatCount(skippedCounters.length, 'sequence counter')}, behind by: ${formatGaps(skippedCounters)}. New sequential znodes there get numbers that were used before, and may sort before restored ones or collide with them.`,
    )
  return notes
}

const progressIntervalMs = { least: 3_000, most: 60_000 }

/** Returns a function that logs the progress and the time left: often at first, later once a minute. */
export function createProgressReporter(
  log: (progressLine: string) => void,
  getNowMs: () => number = () => performance.now(),
): (doneCount: number, totalCount: number) => void {
  let baseline: { readonly atMs: number; readonly doneCount: number; readonly total: number } | undefined
  let lastLoggedAtMs = getNowMs()
  return (doneCount, total) => {
    const nowMs = getNowMs()
    // After a conflict the changes are counted again.
    if (baseline?.total !== total || doneCount < baseline.doneCount) baseline = { atMs: nowMs, doneCount, total }
    const elapsedMs = nowMs - baseline.atMs
    const logIntervalMs = Math.min(progressIntervalMs.most, Math.max(progressIntervalMs.least, elapsedMs / 10))
    if (nowMs - lastLoggedAtMs < logIntervalMs || doneCount === baseline.doneCount) return
    lastLoggedAtMs = nowMs
    const secondsLeft = ((total - doneCount) * elapsedMs) / (doneCount - baseline.doneCount) / 1000
    log(`${doneCount} of ${total} changes done, about ${formatRoughDuration(secondsLeft)} left`)
  }
}

// Finds the transaction for a time, and the time of a transaction.
// Times are those of the leaders' clocks, which may step back.

import { dataFiles, higherZxid, neededLogs } from './choose-files.ts'
import type { DataFiles } from './data-files.ts'
import { followLogs } from './follow-logs.ts'
import { checkNamedSnapshot } from './inspect.ts'

export interface Moments {
  /** The zxid of the first state that can be verified. Earlier transactions are partly in the snapshot. */
  readonly earliest: bigint
  readonly earliestTime: number | undefined
  readonly last: bigint
  readonly lastTime: number | undefined
  /** The last transaction up to `upTo`, and its time in ms. */
  readonly asked: { readonly zxid: bigint; readonly time: number | undefined }
  /**
   * Two candidates for the state at `moment`: the transaction before the first later one, and the last of all that are
   * not later. They differ if a clock stepped back.
   */
  readonly before: readonly [strict: bigint, loose: bigint]
}

export interface Question {
  /** The last transaction that may be partly in the snapshot. */
  readonly fuzzEnd: bigint
  readonly upTo: bigint | undefined
  /** The time to look up, in ms. */
  readonly moment: number | undefined
}

/** Scans the logs of a copy with one snapshot, such as a backup. @throws DamagedFile, or any error from reading */
export async function momentsOf(files: DataFiles, { fuzzEnd, upTo, moment }: Question): Promise<Moments> {
  const { snapshots, logs } = dataFiles(files.names)
  const snapshot = snapshots.at(-1)
  const base = snapshot?.zxid ?? (logs[0]?.zxid ?? 1n) - 1n
  const whole = snapshot && (await checkNamedSnapshot(files, snapshot))
  /** The last transaction that is surely in the snapshot. */
  const end = whole ? higherZxid(whole.recordedEnd ?? base, whole.latestSeen) : 0n
  const settledAfter = whole?.settledAfter ?? Number.POSITIVE_INFINITY
  let earliest: { zxid: bigint; time: number | undefined } | undefined
  let last: { zxid: bigint; time: number | undefined } = { zxid: base, time: undefined }
  let asked = last
  let strict = base
  let loose = base
  let isPast = false
  const onTransaction = ({ zxid, time }: { zxid: bigint; time: number }) => {
    const settled = whole?.recordedEnd === undefined ? time > settledAfter : zxid >= end
    if (!earliest && (settled || zxid >= fuzzEnd)) earliest = { zxid: higherZxid(zxid, end), time }
    last = { zxid, time }
    if (upTo === undefined || zxid <= upTo) asked = last
    if (moment === undefined) return
    isPast ||= time > moment
    if (!isPast) strict = zxid
    if (time <= moment) loose = zxid
  }
  await followLogs({ base, logs: neededLogs(logs, base), open: files.open, onTransaction })
  return {
    earliest: earliest?.zxid ?? fuzzEnd,
    earliestTime: earliest?.time,
    last: last.zxid,
    lastTime: last.time,
    asked,
    before: [strict, loose],
  }
}

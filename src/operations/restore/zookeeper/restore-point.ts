// Finds the point in a backup that `--at` refers to.

import { refusedError } from '../../../base/errors.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { formatHex } from '../../../formats/zookeeper/damage.ts'
import type { ZookeeperDataFiles } from '../../../formats/zookeeper/data-files.ts'
import { readTransactionTimeline, type TransactionTimeline } from '../../../formats/zookeeper/time-to-zxid.ts'
import type { ObjectContentOfKind } from '../../../store/content.ts'
import type { RestoreOptions } from '../options.ts'

export interface RestorePoint {
  readonly zxid: bigint
  /** The time of the last transaction at this restore point, in epoch milliseconds. */
  readonly time: number | undefined
  /**
   * The zxid that the server reported after its snapshot. Undefined for earlier states, which must be verified from the
   * files alone.
   */
  readonly fuzzEnd: bigint | undefined
}

/**
 * Reads the backup's logs to resolve `--at`.
 * @throws the same errors as `chooseRestorePointInTimeline`
 */
export async function readRestorePointFromLogs(
  files: ZookeeperDataFiles,
  target: RestoreOptions['at'],
  content: ObjectContentOfKind<'zookeeper-files'>,
): Promise<RestorePoint> {
  const moments = await readTransactionTimeline(files, {
    fuzzEnd: BigInt(content.fuzzEnd),
    upTo: target && 'zxid' in target ? target.zxid : undefined,
    timeMs: target && 'time' in target ? target.time.getTime() : undefined,
  })
  return chooseRestorePointInTimeline(target, content, moments)
}

/**
 * Resolves `--at` against the backup's range of states.
 * @throws DcosctlError REFUSED naming the possible range, or both states if a clock was set back
 */
export function chooseRestorePointInTimeline(
  target: RestoreOptions['at'],
  { exactAt, fuzzEnd }: Pick<ObjectContentOfKind<'zookeeper-files'>, 'exactAt' | 'fuzzEnd'>,
  moments: TransactionTimeline,
): RestorePoint {
  const end = BigInt(exactAt)
  const fuzzEndZxid = BigInt(fuzzEnd)
  if (target === undefined) return { zxid: end, time: moments.lastTime, fuzzEnd: fuzzEndZxid }
  const zxid = 'zxid' in target ? moments.targetPoint.zxid : findZxidAtTime(target.time, moments)
  const wantedZxid = 'zxid' in target ? target.zxid : zxid
  if (zxid < moments.earliest || wantedZxid > end)
    throw refusedError(`${formatRequestedPoint(target)} is not in this backup: ${describeRange(end, moments)}.`)
  const isAsked = 'zxid' in target
  return {
    zxid,
    time: isAsked ? moments.targetPoint.time : target.time.getTime(),
    fuzzEnd: zxid >= fuzzEndZxid ? fuzzEndZxid : undefined,
  }
}

function findZxidAtTime(time: Date, { candidates: [strict, loose], lastTime }: TransactionTimeline): bigint {
  if (lastTime !== undefined && time.getTime() > lastTime + 3_600_000)
    throw refusedError(`${time.toISOString()} is more than an hour after the last change in the backup.`)
  if (strict === loose) return strict
  throw refusedError(
    `A leader's clock was set back around ${time.toISOString()}, so this time may mean ${formatHex(strict)} or ${formatHex(loose)}.`,
    suggest`say which:  --at ${formatHex(strict)}`,
    suggest`or:  --at ${formatHex(loose)}`,
  )
}

const formatRequestedPoint = (point: NonNullable<RestoreOptions['at']>): string =>
  'zxid' in point ? formatHex(point.zxid) : point.time.toISOString()

function describeRange(end: bigint, { earliest, earliestTime, lastTime }: TransactionTimeline): string {
  const formatPoint = (zxid: bigint, time: number | undefined) =>
    `${formatHex(zxid)}${time === undefined ? '' : ` (${new Date(time).toISOString()})`}`
  return `its states go from ${formatPoint(earliest, earliestTime)} to ${formatPoint(end, lastTime)}`
}

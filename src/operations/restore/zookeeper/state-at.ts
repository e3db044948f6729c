// Finds the point in a backup that `--at` refers to.

import { refused } from '../../../base/errors.ts'
import { hex } from '../../../formats/zookeeper/damage.ts'
import type { DataFiles } from '../../../formats/zookeeper/data-files.ts'
import { type Moments, momentsOf } from '../../../formats/zookeeper/time-to-zxid.ts'
import type { ContentOf } from '../../../store/content.ts'
import type { RestoreOptions } from '../options.ts'

export interface BackupState {
  readonly zxid: bigint
  /** The time of its last transaction, in epoch milliseconds. */
  readonly time: number | undefined
  /**
   * The zxid that the server reported after its snapshot. Undefined for earlier states, which must be verified from the
   * files alone.
   */
  readonly fuzzEnd: bigint | undefined
}

/**
 * Reads the backup's logs to resolve `--at`.
 * @throws the same errors as `chooseState`
 */
export async function stateAt(
  files: DataFiles,
  asked: RestoreOptions['at'],
  content: ContentOf<'zookeeper-files'>,
): Promise<BackupState> {
  const moments = await momentsOf(files, {
    fuzzEnd: BigInt(content.fuzzEnd),
    upTo: asked && 'zxid' in asked ? asked.zxid : undefined,
    moment: asked && 'time' in asked ? asked.time.getTime() : undefined,
  })
  return chooseState(asked, content, moments)
}

/**
 * Resolves `--at` against the backup's range of states.
 * @throws DcosctlError REFUSED naming the possible range, or both states if a clock was set back
 */
export function chooseState(
  asked: RestoreOptions['at'],
  { exactAt, fuzzEnd }: Pick<ContentOf<'zookeeper-files'>, 'exactAt' | 'fuzzEnd'>,
  moments: Moments,
): BackupState {
  const end = BigInt(exactAt)
  const reported = BigInt(fuzzEnd)
  if (asked === undefined) return { zxid: end, time: moments.lastTime, fuzzEnd: reported }
  const zxid = 'zxid' in asked ? moments.asked.zxid : ofMoment(asked.time, moments)
  const wanted = 'zxid' in asked ? asked.zxid : zxid
  if (zxid < moments.earliest || wanted > end)
    throw refused(`${sayAsked(asked)} is not in this backup: ${range(end, moments)}.`)
  const isAsked = 'zxid' in asked
  return {
    zxid,
    time: isAsked ? moments.asked.time : asked.time.getTime(),
    fuzzEnd: zxid >= reported ? reported : undefined,
  }
}

function ofMoment(time: Date, { before: [strict, loose], lastTime }: Moments): bigint {
  if (lastTime !== undefined && time.getTime() > lastTime + 3_600_000)
    throw refused(`${time.toISOString()} is more than an hour after the last change in the backup.`)
  if (strict === loose) return strict
  throw refused(
    `A leader's clock was set back around ${time.toISOString()}, so this time may mean ${hex(strict)} or ${hex(loose)}.`,
    `say which:  --at ${hex(strict)}`,
    `or:  --at ${hex(loose)}`,
  )
}

const sayAsked = (asked: NonNullable<RestoreOptions['at']>): string =>
  'zxid' in asked ? hex(asked.zxid) : asked.time.toISOString()

function range(end: bigint, { earliest, earliestTime, lastTime }: Moments): string {
  const at = (zxid: bigint, time: number | undefined) =>
    `${hex(zxid)}${time === undefined ? '' : ` (${new Date(time).toISOString()})`}`
  return `its states go from ${at(earliest, earliestTime)} to ${at(end, lastTime)}`
}

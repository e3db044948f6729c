// Chooses the timestamp of a new backup, so that a wrong clock on this host can't put it out of order.

import { type Suggestion, suggest } from '../../../base/text/suggestion.ts'
import { maxClockSkewMs } from '../../../store/order.ts'
import { readStoreClock } from '../../../store/store-clock.ts'
import { formatAge } from '../../config/duration.ts'
import { oncePerContext } from '../../context/cache.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { findNewestBackup } from './newest-backup.ts'

/** The offsets of other clocks from this host's clock. A positive offset means that the other clock is ahead. */
interface ClockOffsets {
  readonly mastersOffsetMs: number
  readonly storeMs: number | undefined
  /** True for an S3 store. A directory may share this host's clock, so it can't confirm that clock. */
  readonly isS3Store: boolean
  /** The offset of the newest good backup's timestamp. */
  readonly newestBackupMs: number | undefined
}

/** Clock differences up to this are ignored. It is well below what the ordering of backups tolerates. */
const maxIgnoredSkewMs = maxClockSkewMs / 3

const clocksAgree = (offsetMs: number, otherOffsetMs: number | undefined): boolean =>
  otherOffsetMs !== undefined && Math.abs(offsetMs - otherOffsetMs) <= maxIgnoredSkewMs

/**
 * Chooses between this host's clock and the masters' when they differ. The store's clock decides; failing that, the
 * earlier time that keeps backups in order wins. Pure.
 */
export function chooseClockOffsetMs({ mastersOffsetMs, storeMs, isS3Store, newestBackupMs }: ClockOffsets): number {
  if (clocksAgree(mastersOffsetMs, storeMs)) return mastersOffsetMs
  if (isS3Store && clocksAgree(0, storeMs)) return 0
  if (newestBackupMs === undefined) return mastersOffsetMs
  const minOffsetMs = Math.min(0, mastersOffsetMs)
  return minOffsetMs > newestBackupMs ? minOffsetMs : Math.max(0, mastersOffsetMs)
}

/** Returns the correction to add to this host's clock, which is 0 unless the clock is wrong. */
const getClockOffsetMs = oncePerContext(findOffsetMs)

export const getSkewCorrectedBackupTime = async (ctx: ClusterContext): Promise<Date> =>
  new Date((await getClockOffsetMs(ctx)) + Date.now())

/** Returns a warning that this host's clock is wrong, or undefined if that clock is used. */
export async function describeClockSkew(ctx: ClusterContext): Promise<Suggestion | undefined> {
  const offsetMs = await getClockOffsetMs(ctx)
  if (offsetMs === 0) return undefined
  const skewAndDirectionText = `${formatAge(new Date(0), new Date(Math.round(Math.abs(offsetMs) / 60_000) * 60_000))} ${offsetMs > 0 ? 'behind' : 'ahead of'}`
  return suggest`This host's clock is ${skewAndDirectionText} that of the servers, so the backup is dated by theirs. Set the clock that is wrong; see:  timedatectl`
}

async function findOffsetMs(ctx: ClusterContext): Promise<number> {
  const mastersOffsetMs = await readMastersOffsetMs(ctx)
  if (mastersOffsetMs === undefined || clocksAgree(0, mastersOffsetMs)) return 0
  const [storeTime, newestBackupResult] = await Promise.all([
    ctx.store().then(readStoreClock, () => undefined),
    findNewestBackup(ctx).catch(() => undefined),
  ])
  const toOffsetMs = (time: Date | undefined) => time && time.getTime() - Date.now()
  return chooseClockOffsetMs({
    mastersOffsetMs,
    storeMs: toOffsetMs(storeTime),
    isS3Store: ctx.file.store !== undefined && 's3' in ctx.file.store,
    newestBackupMs: toOffsetMs(newestBackupResult?.newest?.takenAt),
  })
}

/**
 * Returns the median clock offset of the masters. Asks only those that we are logged in to, to avoid waiting for one
 * that is down.
 */
async function readMastersOffsetMs(ctx: ClusterContext): Promise<number | undefined> {
  const { file, hosts: hostPool, atLogin: statusByNode, setupAtLogin } = ctx
  const loggedInMasters = file.masters.filter(({ name }) => statusByNode?.has(name) || setupAtLogin?.has(name))
  const settledOffsets = await Promise.allSettled(
    loggedInMasters.map(async ({ name }) => {
      const host = await hostPool.host(name)
      const { stdout } = await host.run('date +%s', { purpose: 'reading its clock', runAs: 'login', timeoutMs: 5000 })
      return Number(/^\d{1,11}$/m.exec(stdout)?.[0]) * 1000 - Date.now()
    }),
  )
  const offsetsMs = settledOffsets
    .flatMap(outcome => (outcome.status === 'fulfilled' && Number.isFinite(outcome.value) ? outcome.value : []))
    .toSorted((a, b) => a - b)
  // With two middle values, take the one closer to this host's clock.
  const middleOffsets = offsetsMs.slice(Math.floor((offsetsMs.length - 1) / 2), Math.floor(offsetsMs.length / 2) + 1)
  return middleOffsets.toSorted((a, b) => Math.abs(a) - Math.abs(b))[0]
}

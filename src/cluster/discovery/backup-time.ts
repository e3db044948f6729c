// The time that a new backup is named and dated by. A wrong clock on this host must not put it out of order.

import { maxClockSkewMs } from '../../store/order.ts'
import { readStoreClock } from '../../store/store-clock.ts'
import { ageOf } from '../config/duration.ts'
import type { World } from '../context/world.ts'
import { newestBackup } from './newest-backup.ts'

/** Each is what must be added to this host's clock. */
interface ClockOffsets {
  readonly mastersMs: number
  readonly storeMs: number | undefined
  /** A directory may have this host's own clock, and is then no second witness for it. */
  readonly isBucket: boolean
  /** Of the time of the newest good backup. */
  readonly newestBackupMs: number | undefined
}

/** Less than the order of backups tolerates. */
const maxIgnoredMs = maxClockSkewMs / 3

const agree = (aMs: number, bMs: number | undefined): boolean =>
  bMs !== undefined && Math.abs(aMs - bMs) <= maxIgnoredMs

/** If this host and the masters differ, the store decides. If it can't, the earlier time that keeps the order. Pure. */
export function chooseOffsetMs({ mastersMs, storeMs, isBucket, newestBackupMs }: ClockOffsets): number {
  if (agree(mastersMs, storeMs)) return mastersMs
  if (isBucket && agree(0, storeMs)) return 0
  if (newestBackupMs === undefined) return mastersMs
  const earlierMs = Math.min(0, mastersMs)
  return earlierMs > newestBackupMs ? earlierMs : Math.max(0, mastersMs)
}

const offsets = new WeakMap<World['hosts'], Promise<number>>()

/** What is added to this host's clock: 0 unless it is wrong. */
function offsetMsOf(world: World): Promise<number> {
  const offset = offsets.get(world.hosts) ?? findOffsetMs(world)
  offsets.set(world.hosts, offset)
  return offset
}

export const backupTime = async (world: World): Promise<Date> => new Date((await offsetMsOf(world)) + Date.now())

/** Undefined if this host's clock is used. */
export async function sayWrongClock(world: World): Promise<string | undefined> {
  const offsetMs = await offsetMsOf(world)
  if (offsetMs === 0) return undefined
  const how = `${ageOf(new Date(0), new Date(Math.round(Math.abs(offsetMs) / 60_000) * 60_000))} ${offsetMs > 0 ? 'behind' : 'ahead of'}`
  return `This host's clock is ${how} that of the servers, so the backup is dated by theirs. Set the clock that is wrong; see:  timedatectl`
}

async function findOffsetMs(world: World): Promise<number> {
  const mastersMs = await readMastersOffsetMs(world)
  if (mastersMs === undefined || agree(0, mastersMs)) return 0
  const [storeTime, found] = await Promise.all([
    world.store().then(readStoreClock, () => undefined),
    newestBackup(world).catch(() => undefined),
  ])
  const offsetOf = (time: Date | undefined) => time && time.getTime() - Date.now()
  return chooseOffsetMs({
    mastersMs,
    storeMs: offsetOf(storeTime),
    isBucket: world.file.store !== undefined && 's3' in world.file.store,
    newestBackupMs: offsetOf(found?.newest?.takenAt),
  })
}

/** The median, of those that we are logged in to: nobody waits for a master that is down. */
async function readMastersOffsetMs({ file, hosts, atLogin, setupAtLogin }: World): Promise<number | undefined> {
  const reached = file.masters.filter(({ name }) => atLogin?.has(name) || setupAtLogin?.has(name))
  const answers = await Promise.allSettled(
    reached.map(async ({ name }) => {
      const host = await hosts.host(name)
      const { stdout } = await host.run('date +%s', { purpose: 'reading its clock', as: 'login', timeoutMs: 5000 })
      return Number(/^\d{1,11}$/m.exec(stdout)?.[0]) * 1000 - Date.now()
    }),
  )
  const sorted = answers
    .flatMap(answer => (answer.status === 'fulfilled' && Number.isFinite(answer.value) ? answer.value : []))
    .toSorted((a, b) => a - b)
  // Of two in the middle, the one that is nearer to this host.
  const middle = sorted.slice(Math.floor((sorted.length - 1) / 2), Math.floor(sorted.length / 2) + 1)
  return middle.toSorted((a, b) => Math.abs(a) - Math.abs(b))[0]
}

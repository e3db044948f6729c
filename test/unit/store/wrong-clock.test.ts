// A wrong clock, on this host or in the store, changes neither the order of backups nor which one a run checks.
import { afterEach, describe, expect, test, vi } from 'vitest'
import { findMissingBackups } from '../../../src/backup/copy/missing.ts'
import { formatPruneTable, planPrune } from '../../../src/backup/prune/plan.ts'
import { resolveBackupName } from '../../../src/backup/read/find-backup.ts'
import { formatBackupTable } from '../../../src/backup/read/report.ts'
import {
  chooseClockOffsetMs,
  describeClockSkew,
  getSkewCorrectedBackupTime,
} from '../../../src/cluster/discovery/store/backup-time.ts'
import { getBackupCatalog } from '../../../src/cluster/discovery/store/newest-backup.ts'
import { backupFreshCheck } from '../../../src/cluster/gates/backups.ts'
import { formatBackupStatus, getBackupStatus } from '../../../src/health/status/backup-status.ts'
import { dayMs, nightlyStore } from '../../simulation/backups/nightly-store.ts'
import { gateContextOf } from '../../utils/contexts.ts'

afterEach(() => void vi.useRealTimers())

const hourMs = 3_600_000
const flat = (text: string) => text.replaceAll(/\s+/g, ' ')

describe('a backup that a release has dated by a wrong clock', () => {
  test('30 days early, is the newest, and prune keeps it', async () => {
    const { take, ctx, prune } = nightlyStore({ last: 2 })
    const [, second, behind] = [take(), take(), take({ hostOffMs: -30 * dayMs })]

    expect(await resolveBackupName(ctx, 'latest')).toBe(behind)
    expect(await (await getBackupCatalog(ctx)).get(behind)).toMatchObject({ misdated: 'too-early', problem: undefined })
    expect((await prune()).toSorted()).toEqual([behind, second])
  })

  test('30 days late, is overtaken by the next one, and is never pruned', async () => {
    const { take, ctx, prune } = nightlyStore({ last: 1 })
    const [, ahead, next] = [take(), take({ hostOffMs: 30 * dayMs }), take()]

    expect(await resolveBackupName(ctx, 'latest')).toBe(next)
    expect(await prune()).toEqual([next, ahead])
  })

  test.each([-30, 30])("is not lost, nor loses another, if the store's clock was %i days off as well", async days => {
    const { take, prune } = nightlyStore({ last: 1 })
    const wrong = { hostOffMs: days * dayMs, storeOffMs: days * dayMs }
    const [, last] = days < 0 ? [take(), take(wrong)] : [take(wrong), take()]
    vi.setSystemTime(Date.now() + 40 * dayMs)

    expect(await prune()).toContain(last)
  })
})

describe.each([hourMs, 30 * dayMs])('in a store whose clock is %i ms behind', behindMs => {
  const late = { storeOffMs: -behindMs }

  test('backups are good for status, check, list and prune', async () => {
    const { take, ctx, prune } = nightlyStore({ last: 2 })
    const [, second, third] = [take(late), take(late), take(late)]

    const status = await getBackupStatus(ctx, Promise.resolve([]))
    const fresh = await backupFreshCheck({ type: 'backup-fresh', atMost: 60 }, ctx, gateContextOf())
    const list = flat(formatBackupTable(await (await getBackupCatalog(ctx)).all(), new Date()))

    expect(status).toMatchObject({ newest: { backup: third }, passedOver: [] })
    expect(fresh).toMatchObject({ passed: true })
    expect(list).toContain("The store's clock was")
    expect(list).not.toContain('Wrongly dated')
    expect(await prune()).toEqual([second, third])
  })

  test('that holds also if it was right before', async () => {
    const { take, ctx } = nightlyStore({ last: 1 })
    const [, , newest] = [take(), take(late), take(late)]

    expect(await getBackupStatus(ctx, Promise.resolve([]))).toMatchObject({
      newest: { backup: newest },
      passedOver: [],
    })
  })

  test('one that a host has dated 30 days late does not become the newest when that day comes', async () => {
    const { take, ctx } = nightlyStore({ last: 1 })
    const [, , next] = [take(late), take({ ...late, hostOffMs: 30 * dayMs }), take(late)]
    expect(await resolveBackupName(ctx, 'latest')).toBe(next)

    vi.setSystemTime(Date.now() + 40 * dayMs)

    expect(await resolveBackupName(ctx, 'latest')).toBe(next)
  })
})

describe('a backup that is dated in the future by the clocks of both the store and this host', () => {
  test('is said to restore, by status as by list', async () => {
    const { take, ctx } = nightlyStore({ last: 1 })
    take({ hostOffMs: 30 * dayMs })

    const status = formatBackupStatus(await getBackupStatus(ctx, Promise.resolve([])), new Date())
    const list = flat(formatBackupTable(await (await getBackupCatalog(ctx)).all(), new Date()))

    expect(status).toEqual(['no good one', 'Restorable, but not good: 1 dated in the future'])
    expect(list).toContain('It can be restored, but does not count as a good backup')
  })

  test('is not offered for removal until a good one has followed it', async () => {
    const { take, ctx } = nightlyStore({ last: 1 })
    const plan = async () => formatPruneTable(await planPrune(ctx, new Date()), new Date())
    take()
    take({ hostOffMs: 30 * dayMs })
    expect(await plan()).not.toContain('backup remove')

    take()

    expect(await plan()).toContain('backup remove')
  })

  test('is no gap that `copy` would advise to fill by removing it', async () => {
    const { take, ctx, store } = nightlyStore({ last: 1 })
    const backup = take({ hostOffMs: dayMs })
    const target = await (await getBackupCatalog(ctx)).all()
    store.touch(`orchard/${backup}/manifest.json`, new Date(Date.now() + dayMs))
    const source = await (await getBackupCatalog(ctx)).all()

    expect(findMissingBackups(source, target, undefined, new Date())).toEqual([])
  })
})

test("the plan of a prune says which deletions rest on this host's clock alone", async () => {
  const { take, ctx, store, prune } = nightlyStore({ last: 1 })
  const plan = async () => flat(formatPruneTable(await planPrune(ctx, new Date()), new Date()))
  const [, before] = [take(), take({ isOfUpgrade: true })]
  take({ versions: ['2.2.0'] })
  take({ versions: ['2.2.0'] })
  vi.setSystemTime(Date.now() + 60 * dayMs)
  store.offMs = -60 * dayMs

  expect(await plan()).toContain('up to 3 of 4 will be deleted')
  expect(await plan()).toMatch(new RegExp(`delete ${before} .*? only if the store's clock agrees`))
  expect(await prune()).toContain(before)

  store.offMs = 0
  take({ versions: ['2.2.0'] })
  expect(await plan()).not.toMatch(/up to|store's clock/)
})

test('an old backup that is copied into the store later stays old', async () => {
  const { take, ctx, store } = nightlyStore({ last: 2 })
  const [old, newest] = [take(), take()]
  store.touch(`orchard/${old}/manifest.json`, new Date(Date.now() + hourMs))

  expect(await resolveBackupName(ctx, 'latest')).toBe(newest)
})

test('a forged backup with a low zxid does not make an old one the newest', async () => {
  const { take, ctx, store } = nightlyStore({ last: 2 })
  const [old, newest] = [take(), take()]
  const forged = take({ zxid: 0, isSigned: false })
  store.touch(`orchard/${old}/manifest.json`, new Date(Date.now() + hourMs))

  const { assessed } = await (await getBackupCatalog(ctx)).all()

  expect(assessed.map(({ backup }) => backup)).toEqual([old, newest, forged])
})

test("while this host's clock is behind, good backups are not blamed", async () => {
  const { take, ctx } = nightlyStore({ last: 2 })
  take()
  take()
  vi.setSystemTime(Date.now() - 30 * dayMs)

  expect((await (await getBackupCatalog(ctx)).all()).assessed.map(({ problem }) => problem)).toEqual([
    undefined,
    undefined,
  ])
})

describe("a run's last check", () => {
  const ask = (ctx: Parameters<typeof backupFreshCheck>[1], run: string) =>
    backupFreshCheck(
      { type: 'backup-fresh', atMost: 3 * 86_400 },
      ctx,
      gateContextOf({
        run: {
          run,
          dropped: new Set(),
          held: new Set(),
        },
      }),
    )

  test("names the run's backup, also if that is dated in the future", async () => {
    const { take, ctx } = nightlyStore({ last: 2 })
    take()
    const own = take({ storeOffMs: -hourMs })

    expect(await ask(ctx, own)).toMatchObject({ passed: true, observed: expect.stringContaining(own) })
  })

  test('does not pass with the previous backup, but with a later one', async () => {
    const { take, ctx, store } = nightlyStore({ last: 2 })
    take()
    const own = take()
    await store.delete([`orchard/${own}/zookeeper/files.tar.zst`])

    expect(await ask(ctx, own)).toMatchObject({ passed: false, observed: `${own}: zookeeper/files.tar.zst is missing` })
    const later = take()
    expect(await ask(ctx, own)).toMatchObject({ passed: true, observed: expect.stringContaining(later) })
  })
})

describe('a new backup is dated by', () => {
  const usual = { storeMs: undefined, isS3Store: false, newestBackupMs: -dayMs }

  test.each([
    ['the masters, if the store agrees with them', { mastersOffsetMs: hourMs, storeMs: hourMs }, hourMs],
    ['this host, if a bucket agrees with it', { mastersOffsetMs: -hourMs, storeMs: 0, isS3Store: true }, 0],
    ['the earlier time, if only a directory agrees with this host', { mastersOffsetMs: -hourMs, storeMs: 0 }, -hourMs],
    ['this host, if the masters are ahead', { mastersOffsetMs: 300 * dayMs, storeMs: 0 }, 0],
    [
      'the later time, if this host is before the last backup',
      { mastersOffsetMs: 30 * dayMs, newestBackupMs: 29 * dayMs },
      30 * dayMs,
    ],
    ['this host, if the masters are before the last backup', { mastersOffsetMs: -30 * dayMs }, 0],
  ])('%s', (_, offsets, wantedMs) => {
    expect(chooseClockOffsetMs({ ...usual, ...offsets })).toBe(wantedMs)
  })

  test('the clock of most masters, and a warning says so', async () => {
    const { ctx: plain, store } = nightlyStore({ last: 2 })
    const trueMs = Date.now()
    vi.setSystemTime(trueMs - 30 * dayMs)
    store.offMs = 30 * dayMs
    const clocks: Record<string, number> = { m1: 0, m2: trueMs, m3: trueMs }
    const host = async (name: string) => ({ run: async () => ({ stdout: `${(clocks[name] ?? 0) / 1000}\n` }) })
    const ctx = { ...plain, hosts: { host }, atLogin: new Map(Object.keys(clocks).map(name => [name, {}])) } as never

    expect(await getSkewCorrectedBackupTime(ctx)).toEqual(new Date(trueMs))
    expect(await describeClockSkew(ctx)).toContain("This host's clock is 30 d behind")
  })
})

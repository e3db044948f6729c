// Prune never takes away the last way back, and reads back what it relies on.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { findMissingBackups, findMissingRestoreRecords } from '../../../../src/backup/copy/missing.ts'
import { planPrune } from '../../../../src/backup/prune/plan.ts'
import { getBackupsThatFailedReadBack } from '../../../../src/backup/prune/read-back.ts'
import { openSigningKeys } from '../../../../src/cluster/config/signing.ts'
import { getBackupCatalog } from '../../../../src/cluster/discovery/store/newest-backup.ts'
import { copyRestoreRecord, recordBackupUsedForRestore } from '../../../../src/store/restored.ts'
import { memoryStore } from '../../../simulation/backups/memory-store.ts'
import { dayMs, type Night, nightlyStore } from '../../../simulation/backups/nightly-store.ts'
import { ownSigner } from '../../../utils/signing.ts'

afterEach(() => void vi.useRealTimers())

const zookeeperOf = (backup: string) => `orchard/${backup}/zookeeper/files.tar.zst`
const [old, mixed, upgraded] = [
  ['2.1.1', '2.1.1'],
  ['2.2.1', '2.1.1'],
  ['2.2.1', '2.2.1'],
] as const

test.each<[string, Night, string]>([
  ['through the API', { way: 'api' }, 'newest that restores ZooKeeper as a whole'],
  ['without a majority', { noMajority: true }, 'newest that restores ZooKeeper as a whole without a doubt'],
  ['without IAM', { lacks: ['iam-database'] }, 'newest that restores the IAM database'],
  ['without the cluster file', { lacks: ['cluster-file'] }, 'newest that has cluster-file'],
  ['with few apps', { apps: 1 }, 'which is much smaller'],
])('backups %s do not push out the last one that has more', async (_, night, reason) => {
  const { take, ctx, prune } = nightlyStore({ last: 1 })
  const [, whole, , newest] = [take(), take(), take(night), take(night)]

  expect((await planPrune(ctx, new Date())).decisions[1]?.reason).toContain(reason)
  expect(await prune()).toEqual([whole, newest])
})

describe('the read-back', () => {
  test('finds a flipped byte, keeps the backup before, and tells every other command', async () => {
    const { take, store, ctx, prune } = nightlyStore({ last: 1 })
    const [, intact, flipped] = [take(), take(), take()]
    store.flip(zookeeperOf(flipped))

    expect(await prune(ctx)).toEqual([intact, flipped])
    expect(getBackupsThatFailedReadBack(ctx)).toEqual([
      { backup: flipped, message: 'is damaged: zookeeper/files.tar.zst was changed' },
    ])
    expect(await (await getBackupCatalog(ctx)).get(flipped)).toMatchObject({
      problem: { kind: 'damaged' },
      damaged: ['zookeeper/files.tar.zst'],
    })
  })

  test('records damage also from an account that has no key yet', async ({ onTestFinished }) => {
    const { take, store, ctx, prune } = nightlyStore({ last: 1 })
    const home = mkdtempSync(join(tmpdir(), 'dcosctl-test-'))
    onTestFinished(() => rmSync(home, { recursive: true }))
    const other = { ...ctx, signing: openSigningKeys(join(home, 'signing-key'), 'pruner@elsewhere', [ownSigner]) }
    const [, , flipped] = [take(), take(), take()]
    store.flip(zookeeperOf(flipped))
    await prune(other)

    expect(await (await getBackupCatalog(other)).get(flipped)).toMatchObject({ problem: { kind: 'damaged' } })
  })

  test.each(['unreadable', 'archived'] as const)('keeps the one before a backup that is %s', async how => {
    const { take, store, prune } = nightlyStore({ last: 1 })
    const [, before, newest] = [take(), take(), take()]
    store[how].add(zookeeperOf(newest))

    expect(await prune()).toEqual([before, newest])
  })

  test('is not done by the plan', async () => {
    const { take, store, ctx } = nightlyStore({ last: 1 })
    take()
    take()
    const get = vi.spyOn(store, 'get')
    await planPrune(ctx, new Date())

    expect(get.mock.calls.length).toBeGreaterThan(0)
    expect(get.mock.calls.filter(([key]) => !key.includes('manifest.json'))).toEqual([])
  })
})

describe.each([true, false])("an upgrade's backup (marked: %s)", isOfUpgrade => {
  const upgrade = () => {
    const nights = nightlyStore({ last: 1 })
    const before = nights.take({ versions: old, isOfUpgrade })
    nights.take({ versions: mixed })
    vi.setSystemTime(Date.now() + 60 * dayMs)
    return { ...nights, before, first: nights.take({ versions: upgraded }) }
  }

  test('is kept for 30 days after all masters run one version, while prune runs every night', async () => {
    const { take, prune, before, first } = upgrade()

    for (let night = 1; night < 30; night++) {
      const newest = take({ versions: upgraded })
      expect(await prune()).toEqual([before, first, newest])
    }
    const newest = take({ versions: upgraded })
    expect(await prune()).toEqual([newest])
  })

  test("is not deleted because this host's clock is ahead", async () => {
    const { store, prune, before } = upgrade()
    vi.setSystemTime(Date.now() + 90 * dayMs)
    store.offMs = -90 * dayMs

    expect(await prune()).toContain(before)
  })

  test("is read back also if only the store's clock keeps it", async () => {
    const { take, store, prune } = nightlyStore({ last: 1 })
    const [, intact, flipped] = [take({ versions: old }), take({ versions: old }), take({ versions: old, isOfUpgrade })]
    const newest = take({ versions: upgraded })
    store.flip(zookeeperOf(flipped))
    vi.setSystemTime(Date.now() + 90 * dayMs)
    store.offMs = -90 * dayMs

    expect(await prune()).toEqual([intact, flipped, newest])
  })
})

describe("the backup before an ensemble's upgrade", () => {
  const members = ['zk1', 'zk2', 'zk3']

  test('is kept for 30 days after the next complete backup', async () => {
    const { take, prune } = nightlyStore({ last: 1 })
    const [before, first] = [take({ members, isOfUpgrade: true }), take({ members })]
    vi.setSystemTime(Date.now() + 28 * dayMs)

    const onDay29 = take({ members })
    expect(await prune()).toEqual([before, first, onDay29])
    const onDay30 = take({ members })
    expect(await prune()).toEqual([onDay30])
  })

  test('stays while later backups lack a member', async () => {
    const { take, ctx } = nightlyStore({ last: 1 })
    take({ members, isOfUpgrade: true })
    take({ members, lacks: ['files of zk3'] })
    vi.setSystemTime(Date.now() + 60 * dayMs)
    take({ members, lacks: ['files of zk3'] })

    expect((await planPrune(ctx, new Date())).decisions[0]?.reason).toContain(
      'the way back from an upgrade: kept until 30 days after the next complete backup',
    )
  })
})

test('the backup before a new configuration is kept, although the version stays', async () => {
  const { take, prune } = nightlyStore({ last: 1 })
  const [, before, first, , newest] = [take(), take({ isOfUpgrade: true }), take(), take(), take()]

  expect(await prune()).toEqual([before, first, newest])
})

test('copy brings what prune keeps beyond the rules, and the record of a restore with its time', async () => {
  const { take, store, ctx } = nightlyStore({ last: 1 })
  const [read, , beforeLoss, newest] = [take(), take(), take(), take({ apps: 0 })]
  await recordBackupUsedForRestore(store, 'orchard', read, 'marathon')
  const restoredAt = new Date()
  const offsite = memoryStore('/offsite')
  const inOffsite = async () => (await getBackupCatalog({ ...ctx, store: async () => offsite })).all()
  const main = await (await getBackupCatalog(ctx)).all()

  const missing = findMissingBackups(main, await inOffsite(), ctx.file.retention, new Date())

  expect(missing.map(({ backup }) => backup)).toEqual([newest, beforeLoss, read])
  for (const [key, object] of store.objects) if (!key.endsWith('.restored')) offsite.objects.set(key, object)
  expect(findMissingRestoreRecords(main, await inOffsite())).toEqual([{ backup: read, restoredAt }])
  vi.setSystemTime(Date.now() + 9 * dayMs)
  await copyRestoreRecord(offsite, 'orchard', read, restoredAt)
  expect((await inOffsite()).assessed[0]?.restoredAt).toEqual(restoredAt)
})

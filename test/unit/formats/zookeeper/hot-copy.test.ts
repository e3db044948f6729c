// The hot-copy script on real files: what it ships, what it leaves behind, and what is said of an archive that is not right.
// @module-tag heavy

import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test, vi } from 'vitest'
import { decodeZookeeperArchive } from '../../../../src/formats/zookeeper/decode-archive.ts'
import { rebuildAndVerifyZookeeperTree } from '../../../../src/formats/zookeeper/inspect.ts'
import { openFolderOrArchive } from '../../../../src/formats/zookeeper/open-files.ts'
import { readTransactionTimeline } from '../../../../src/formats/zookeeper/time-to-zxid.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { fixturesFolder, truth } from './fixtures.ts'
import { printed } from './printed.ts'
import { hotCopy, inPieces, scratch, start, unpackedFixture } from './run-hot-copy.ts'

const fuzzEnd = 0n

function filesUnder(folder: string): Map<string, string> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter(entry => entry.isFile())
  return new Map(
    files.map(entry => {
      const path = join(entry.parentPath, entry.name)
      return [path, createHash('sha256').update(readFileSync(path)).digest('hex')]
    }),
  )
}

const STAGING_PREFIX = '.dcosctl-hot-copy.'
const staging = (root: string) => readdirSync(root).filter(name => name.startsWith(STAGING_PREFIX))

test.each(['3.4.14-hot-partial-snapshot', '3.4.14-hot', '3.4.14-stopped', '3.4.14-small', '3.8.0-hot'])(
  '%s: the copy holds the same state as the folder, which stays as it was',
  async name => {
    const root = unpackedFixture(name)
    const before = filesUnder(root)
    const expected = truth(`${name}.expected.jsonl.gz`)

    const { exit, archive, stderr } = await hotCopy(root)

    expect(stderr).toMatch(/^dcosctl-hot-copy: linked snapshot\.[0-9a-f]+\n$/)
    expect(exit).toBe(0)
    expect(filesUnder(root)).toEqual(before)
    const zxid = BigInt(expected.summary.zxid)
    const contents = await decodeZookeeperArchive(inPieces(archive), { fuzzEnd: zxid })
    const lasting = expected.znodes
      .map(line => JSON.parse(line))
      .filter(({ path, stat }) => /^\/(?!zookeeper(\/|$))./.test(path) && stat.ephemeralOwner === '0x0')
    expect(contents).toMatchObject({
      exactAt: zxid,
      lastZxid: zxid,
      transactionCount: expected.summary.txnsReplayed,
      lastingZnodes: {
        counts: {
          topLevelZnodes: lasting.filter(({ path }) => path.lastIndexOf('/') === 0).length,
          lastingZnodes: lasting.length,
        },
      },
      hasGap: false,
    })
    const file = join(scratch(), 'files.tar')
    writeFileSync(file, archive)
    const [, ...znodes] = await printed(
      await rebuildAndVerifyZookeeperTree(await openFolderOrArchive(file), { fuzzEnd: zxid }),
    )
    expect(znodes).toEqual(expected.znodes)
  },
)

describe('a young server, whose transactions are all in its logs', () => {
  test('is copied with the empty snapshot of a new server, and the copy holds every znode', async () => {
    const root = unpackedFixture('no-snapshot')
    const before = filesUnder(root)
    const expected = truth('no-snapshot.expected.jsonl.gz')

    const { exit, archive, stderr } = await hotCopy(root)

    expect(stderr).toBe('dcosctl-hot-copy: linked snapshot.0\n')
    expect(exit).toBe(0)
    expect(filesUnder(root)).toEqual(before)
    expect(archive.includes(readFileSync(`${fixturesFolder}3.4.14-empty-snapshot`))).toBe(true)
    const zxid = BigInt(expected.summary.zxid)
    for (const fuzzEnd of [0n, zxid, 'at rest'] as const)
      expect(await decodeZookeeperArchive(inPieces(archive), { fuzzEnd })).toMatchObject({
        snapshotStartZxid: 0n,
        znodesInLogs: expected.znodes.length,
        exactAt: zxid,
        lastZxid: zxid,
        hasGap: false,
        notes: [],
      })
    const file = join(scratch(), 'files.tar')
    writeFileSync(file, archive)
    const [, ...znodes] = await printed(await rebuildAndVerifyZookeeperTree(await openFolderOrArchive(file)))
    expect(znodes).toEqual(expected.znodes)
  })

  test('is copied although its first snapshot was cut off', async () => {
    const root = unpackedFixture('no-snapshot')
    writeFileSync(join(root, 'snapshot/version-2/snapshot.200000100'), 'ZKSN')
    const { archive } = await hotCopy(root)
    expect(await decodeZookeeperArchive(inPieces(archive), { fuzzEnd })).toMatchObject({ exactAt: 0x20000028fn })
  })

  test('can be restored to each of its transactions, from the first one on', async () => {
    const root = unpackedFixture('no-snapshot')
    const file = join(scratch(), 'files.tar')
    writeFileSync(file, (await hotCopy(root)).archive)
    const files = await openFolderOrArchive(file)

    const moments = await readTransactionTimeline(files, { fuzzEnd: 0x20000028fn, upTo: undefined, timeMs: undefined })

    expect(moments).toMatchObject({ earliestZxid: 0x100000001n, lastZxid: 0x20000028fn })
    expect(await rebuildAndVerifyZookeeperTree(files, { upTo: 0x100000001n })).toMatchObject({
      claim: 'exact',
      transactions: 1,
    })
  })

  test.each([
    ['the first log is gone', (root: string) => rmSync(join(root, 'transactions/version-2/log.100000001'))],
    ['there is no log at all', (root: string) => rmSync(join(root, 'transactions/version-2'), { recursive: true })],
  ])('is not copied if %s', async (_, spoil) => {
    const root = unpackedFixture('no-snapshot')
    spoil(root)
    const { exit, archive, stderr } = await hotCopy(root)
    expect({ exit, bytes: archive.length }).toEqual({ exit: 5, bytes: 0 })
    expect(stderr).toMatch(/no complete snapshot in .*, and no log in .* that begins with the first transaction/)
    expect(staging(root)).toEqual([])
  })

  test('is copied again if its first snapshot was completed meanwhile, since logs may be missing before it', async () => {
    const root = unpackedFixture('no-snapshot')
    const whole = readFileSync(`${fixturesFolder}3.4.14-empty-snapshot`)
    const { exit, stderr } = await hotCopy(root, async () =>
      writeFileSync(join(root, 'snapshot/version-2/snapshot.200000290'), whole),
    )
    expect(exit).toBe(3)
    expect(stderr).toContain('copy it again')
  })
})

test('padding is not shipped, but for the little that shows that nothing was cut off', async () => {
  const root = unpackedFixture('3.4.14-small')
  const log = join(root, 'transactions/version-2/log.200000250')
  truncateSync(log, 64 * 1024 * 1024) // sparse, as ZooKeeper makes it
  const { archive } = await hotCopy(root)
  expect(archive.length).toBeLessThan(300_000)
  const contents = await decodeZookeeperArchive(inPieces(archive), { fuzzEnd })
  expect(contents).toMatchObject({ exactAt: 0x20000028fn, notes: [] })
})

test('data behind megabytes of zeros is shipped', async () => {
  const root = unpackedFixture('3.4.14-small')
  const log = join(root, 'transactions/version-2/log.200000250')
  const bytes = Buffer.alloc(9 * 1024 * 1024)
  readFileSync(log).copy(bytes)
  bytes.write('data', bytes.length - 5_000_000)
  writeFileSync(log, bytes)
  const { archive } = await hotCopy(root)
  expect(archive.includes(bytes.subarray(0, bytes.length - 4_999_996))).toBe(true)
})

test('a folder that a killed copy left is removed by the next one, that of a running copy is not', async () => {
  const root = unpackedFixture('3.4.14-small')
  const running = start(root, { waitsForProof: 'yes' })
  await vi.waitUntil(
    () => staging(root).length === 1 && existsSync(join(root, staging(root)[0] ?? '', 'owner')),
    hangLimitMs,
  )
  const killed = start(root, { waitsForProof: 'yes' })
  await vi.waitUntil(
    () => existsSync(join(root, `${STAGING_PREFIX}${killed.pid}`, 'zookeeper/snapshot/version-2')),
    hangLimitMs,
  )
  killed.kill('SIGKILL')
  await new Promise(resolve => killed.on('close', resolve))
  expect(staging(root)).toHaveLength(2)
  mkdirSync(join(root, `${STAGING_PREFIX}1`))
  writeFileSync(join(root, `${STAGING_PREFIX}1`, 'owner'), 'an earlier boot, when process 1 was a copy\n')

  const next = await hotCopy(root)

  expect(next.exit).toBe(0)
  expect(staging(root)).toEqual([`${STAGING_PREFIX}${running.pid}`])
  running.stdin?.end()
  await new Promise(resolve => running.on('close', resolve))
  expect(staging(root)).toEqual([])
})

test.each(['SIGTERM', 'SIGINT', 'SIGHUP'] as const)('%s leaves no folder behind', async signal => {
  const root = unpackedFixture('3.4.14-small')
  const script = start(root, { waitsForProof: 'yes' })
  script.stderr?.resume()
  await vi.waitUntil(() => staging(root).length === 1, hangLimitMs)
  script.kill(signal)
  script.stdin?.end()
  await new Promise(resolve => script.on('close', resolve))
  expect(staging(root)).toEqual([])
})

test('a reader that goes away ends the copy, and nothing stays behind', async () => {
  const root = unpackedFixture('3.4.14-stopped')
  const script = start(root)
  script.stdout?.destroy()
  const exit = await new Promise(resolve => script.on('close', resolve))
  expect(exit).not.toBe(0)
  expect(staging(root)).toEqual([])
})

test('an archive whose logs do not reach what the member had applied is not exact, and says so', async () => {
  const { archive } = await hotCopy(unpackedFixture('3.4.14-small'))
  const contents = await decodeZookeeperArchive(inPieces(archive), { fuzzEnd: 0x200000290n })
  expect(contents).toMatchObject({ exactAt: undefined, lastZxid: 0x20000028fn, hasGap: false })
  expect(contents.notes).toMatchObject([
    { expected: expect.stringContaining('0x200000290'), observed: 'logs up to 0x20000028f' },
  ])
})

test('what is in a whole archive is known once all of it was read', async () => {
  const { archive } = await hotCopy(unpackedFixture('3.4.14-small'))
  expect(await decodeZookeeperArchive(inPieces(archive), { fuzzEnd })).toMatchObject({
    snapshotStartZxid: 0x20000024fn,
    firstZxid: 0x200000250n,
    lastZxid: 0x20000028fn,
    exactAt: 0x20000028fn,
    transactionCount: 64,
    notes: [],
  })
})

test('an archive that was cut off anywhere is refused', async () => {
  const { archive } = await hotCopy(unpackedFixture('3.4.14-small'))
  const end = archive.findLastIndex(byte => byte !== 0)
  const betweenFiles = archive.indexOf('./zookeeper/transactions/\0')
  for (const length of [0, 512, 3_000, 50_000, betweenFiles, end - 600, end + 100]) {
    await expect(
      decodeZookeeperArchive(inPieces(archive.subarray(0, length)), { fuzzEnd }),
      String(length),
    ).rejects.toThrow(/cut off|no snapshot/)
  }
})

test('a flipped byte in the snapshot or in a log leaves nothing to claim, and its place is named', async () => {
  const { archive } = await hotCopy(unpackedFixture('3.4.14-small'))
  const inSnapshot = Buffer.from(archive)
  const snapshotAt = archive.indexOf('ZKSN') + 50_000
  inSnapshot[snapshotAt] = (inSnapshot[snapshotAt] ?? 0) ^ 1
  const spoiled = await decodeZookeeperArchive(inPieces(inSnapshot), { fuzzEnd })
  expect(spoiled.exactAt).toBeUndefined()
  expect(spoiled.notes).toMatchObject([{ file: './zookeeper/snapshot/version-2/snapshot.20000024f' }])

  const inLog = Buffer.from(archive)
  const logAt = archive.indexOf('ZKLG') + 7207
  inLog[logAt] = (inLog[logAt] ?? 0) ^ 1
  const cut = await decodeZookeeperArchive(inPieces(inLog), { fuzzEnd })
  expect(cut).toMatchObject({ lastZxid: 0x20000026fn, exactAt: undefined, hasGap: true })
  expect(cut.notes).toMatchObject([{ file: './zookeeper/transactions/version-2/log.200000250' }])
})

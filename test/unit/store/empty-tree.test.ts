// Which backups are of an emptied tree: by the copied files, and beside the manifests of older releases.

import { expect, test } from 'vitest'
import { findProtectedRestorePoints } from '../../../src/backup/prune/restore-points.ts'
import { formatBackupTable } from '../../../src/backup/read/report.ts'
import { decodeZookeeperArchive } from '../../../src/formats/zookeeper/decode-archive.ts'
import { HashSet } from '../../../src/formats/zookeeper/hash-set.ts'
import { CONTAINER_OWNER } from '../../../src/formats/zookeeper/tree.ts'
import { getRestoreVerdict } from '../../../src/store/assessment.ts'
import { bytesToStream } from '../../../src/store/bytes.ts'
import { openCatalog } from '../../../src/store/catalog.ts'
import fc from '../../utils/fast-check.ts'
import { trusted } from '../../utils/signing.ts'
import { logFile, snapshotFile, string } from '../formats/zookeeper/write-files.ts'
import { contentOf } from './content-of.ts'
import { circumstances, cluster, freshStore, tarOf, writerTo } from './sample-backup.ts'

const stat = { czxid: 1n, mzxid: 1n, pzxid: 1n, ctime: 0, mtime: 0, version: 0, cversion: 0, aversion: 0 }
const own = ['', '/zookeeper', '/zookeeper/quota', '/zookeeper/quota/app', '/dcosctl', '/dcosctl/token']
const deleteType = 2

test.each<[string, Record<string, bigint>, string[], number[]]>([
  ['only a quota and the lock', {}, [], [0, 0, 0]],
  ['an application', { '/app': 0n, '/app/a': 0n, '/app/b': 0n }, ['/app/a'], [1, 2, 0]],
  ['an application that the logs delete', { '/app': 0n, '/app/a': 0n }, ['/app/a', '/app'], [0, 0, 0]],
  ['a deletion that the snapshot has already', { '/app': 0n }, ['/app/a', '/app/b'], [1, 1, 0]],
  ['an ephemeral znode', { '/controller': 7n }, [], [0, 0, 0]],
  ['an ephemeral znode that is deleted', { '/app': 0n, '/app/a': 7n }, ['/app/a'], [1, 1, 0]],
  ['names like our own', { '/zookeepers': 0n, '/dcos': 0n }, [], [2, 2, 0]],
  ['a container', { '/locks': CONTAINER_OWNER }, [], [1, 1, 1]],
])('files with %s', async (_, ownerByPath, deleted, [topLevelZnodes, lastingZnodes, expiringZnodes]) => {
  const owners = [...own.map(path => [path, 0n] as const), ...Object.entries(ownerByPath)]
  const znodes = owners.map(([path, ephemeralOwner]) => ({ ...stat, path, ephemeralOwner, data: null, aclId: -1n }))
  const records = ['/dcosctl/token', ...deleted].map((path, index) => ({
    session: 7n,
    zxid: 2n + BigInt(index),
    time: 0,
    type: deleteType,
    body: string(path),
  }))
  const files = { 'snapshot.1': snapshotFile({ sessions: [], acls: [], znodes }), 'log.2': logFile(records, 64) }

  expect(await decodeZookeeperArchive(tarOf(files), { fuzzEnd: 1n })).toMatchObject({
    lastingZnodes: { counts: { topLevelZnodes, lastingZnodes, expiringZnodes } },
    notes: [],
  })
})

test.each([
  ['one with znodes', { znodes: 9, topLevelZnodes: 1 }, 'empty'],
  ['an empty one with many quotas', { znodes: 90, topLevelZnodes: 0 }, undefined],
  ['one of 0.8 with znodes', { znodes: 90 }, 'empty'],
  ['one of 0.8 that may hold only the lock', { znodes: 9 }, undefined],
])(
  'the files of an empty tree, after %s, can be restored, and a prune keeps the znodes',
  async (_, earlier, problem) => {
    const store = freshStore()
    const names = ['2026-11-20T020000Z-7f3a', '2026-11-21T020000Z-7f3a'] as const
    for (const [index, backup] of names.entries()) {
      const writer = writerTo(store, { backup, readBack: true })
      const content = contentOf('zookeeper-files', index === 0 ? earlier : { znodes: 9, topLevelZnodes: 0 })
      await writer.object('zookeeper/files.tar', bytesToStream(Buffer.from('x')), () => content)
      await writer.commit(circumstances)
    }

    const catalog = await openCatalog(store, cluster, { signers: trusted })
    const entry = await catalog.get(names[1])

    if (entry?.kind !== 'whole') throw new Error('the backup is not there')
    expect(entry.problem?.kind).toBe(problem)
    expect(getRestoreVerdict(entry, 'path')).toEqual({ what: 'path', can: 'yes' })
    const listing = await catalog.all()
    expect(formatBackupTable(listing, new Date()).includes('holds no znode')).toBe(problem === 'empty')
    if (problem)
      expect(findProtectedRestorePoints(listing.assessed, 95)).toContainEqual({
        reason: `the last before ${names[1]}, which is empty`,
        candidates: [listing.assessed[0]],
      })
  },
)

test('the set of paths counts like a Set, also where hashes crowd', async () => {
  const changes = fc.array(
    fc.tuple(fc.boolean(), fc.integer({ min: 1, max: 12 }), fc.integer({ min: 1020, max: 1026 })),
  )
  await fc.assert(
    fc.property(changes, steps => {
      const [set, oracle] = [new HashSet(), new Set<number>()]
      for (const [isAdded, round, slot] of steps)
        for (const one of [set, oracle]) one[isAdded ? 'add' : 'delete'](round * 1024 + slot)
      expect([set.size, [...oracle].every(hash => set.has(hash))]).toEqual([oracle.size, true])
    }),
  )
})

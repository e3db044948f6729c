// ZooKeeper's files and the replicated logs as a backup takes them: recorded ones, through a fake node into a real directory.
// @module-tag slow

import { execFileSync } from 'node:child_process'
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { pack } from 'tar-stream'
import { expect, test } from 'vitest'
import { takeBackupHandler } from '../../../src/backup/create/take-backup.ts'
import { withVariables } from '../../../src/base/shell/script.ts'
import { zookeeperCopyScript } from '../../../src/formats/zookeeper/hot-copy.ts'
import type { PlannedBackupObject } from '../../../src/plan/actions/backup.ts'
import type { ObjectContent } from '../../../src/store/content.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { stepContextOf } from '../../utils/contexts.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'
import { recordedLog } from '../formats/replicated-log/fixtures.ts'
import { hotCopy, unpackedFixture } from '../formats/zookeeper/run-hot-copy.ts'
import { listBackups } from '../store/list-backups.ts'

/** The last transaction of the recorded files that are used here. */
const lastZxid = 0x20000028fn

const zookeeperFiles = async (): Promise<Buffer> => (await hotCopy(unpackedFixture('3.4.14-small'))).archive

async function replicatedLog(recording: string): Promise<Buffer> {
  const archive = pack()
  for (const [name, bytes] of await recordedLog(recording))
    archive.entry({ name: `./replicated_log/${name}` }, Buffer.from(bytes))
  archive.finalize()
  return buffer(archive)
}

/** m2 streams this, having applied so much; `opened` is called each time. Returns what the backup says of the object. */
async function taken(
  what: 'zookeeper-files' | 'replicated-logs',
  archive: Buffer,
  { applied = lastZxid, opened = () => {} }: { applied?: bigint; opened?: (fake: FakeContext) => void } = {},
): Promise<ObjectContent | undefined> {
  const store = createDirectoryStore(scratch())
  // The fake gives no session, so no copy through the API takes the place of the files.
  const fake = fakeContext({ store, file: { patience: { cluster: { within: '0s', every: '0.01s', steady: '0s' } } } })
  fake.node('m2').zxid = applied
  fake.node('m2').streams.push({
    word: what === 'zookeeper-files' ? '/var/lib/dcos/exhibitor/zookeeper' : '/var/lib/dcos/mesos/master',
    next() {
      opened(fake)
      return Readable.from([archive])
    },
  })
  const objects: readonly PlannedBackupObject[] = [{ name: 'it.tar', what, from: 'm2' }]
  const action = {
    type: 'take-backup',
    method: 'files',
    store: store.where,
    encryption: 'none',
    objects,
    absent: [],
  } as const
  await takeBackupHandler.perform(
    action,
    fake.ctx,
    stepContextOf({ run: '2026-11-20T020000Z-7f3a', part: 'backup/take', token: 0 }),
  )
  const { whole } = await listBackups(store, fake.ctx.file.cluster)
  return whole[0]?.objects[0]?.content
}

test("ZooKeeper's files are exact at the zxid that the member has applied", async () => {
  expect(await taken('zookeeper-files', await zookeeperFiles())).toMatchObject({
    kind: 'zookeeper-files',
    from: 'm2',
    serverVersion: '3.4.14',
    exactAt: '0x20000028f',
    transactions: 64,
    // As the server counts them: prune must see what was deleted since the snapshot.
    znodes: 41,
  })
})

test('the files of a young ZooKeeper, which has only logs so far, can be restored to each transaction', async () => {
  const { archive } = await hotCopy(unpackedFixture('no-snapshot'))

  const opened = ({ node }: FakeContext) => {
    node('m2').znodes = 412
  }

  expect(await taken('zookeeper-files', archive, { opened })).toMatchObject({
    exactAt: '0x20000028f',
    fuzzEnd: '0x0',
    znodesInSnapshot: 3,
    znodes: 411,
    transactions: 1072,
    topLevelZnodes: 9,
    largestZnode: { path: '/cosmos/package/cache', bytes: 4096 },
  })
})

test('the manifest names the znode with most data', async () => {
  expect(await taken('zookeeper-files', await zookeeperFiles())).toMatchObject({
    largestZnode: { path: '/cosmos/package/cache', bytes: 4096 },
  })
})

test('up to where they are fuzzy is asked once the copy has begun: by then the snapshot is complete', async () => {
  for (const zxid of [lastZxid, lastZxid + 9n]) {
    const opened = ({ node }: FakeContext) => {
      node('m2').zxid = zxid
    }

    const content = await taken('zookeeper-files', await zookeeperFiles(), { applied: lastZxid - 20n, opened })

    expect(content).toMatchObject({ exactAt: '0x20000028f', fuzzEnd: '0x20000028f' })
  }
})

test('files that do not reach what the member had applied are not taken', async () => {
  const taking = taken('zookeeper-files', await zookeeperFiles(), { applied: lastZxid + 3n })

  await expect(taking).rejects.toThrow(
    /files on m2 lack data .*they end at zxid 0x20000028f, and it serves 0x200000292.*its znodes can't be read/,
  )
})

test('files whose stream was cut off are not taken', async () => {
  const files = await zookeeperFiles()

  await expect(taken('zookeeper-files', files.subarray(0, 60_000))).rejects.toThrow(/cut off/)
})

test('files that were copied while ZooKeeper got a new leader are not taken', async () => {
  const opened = ({ node }: FakeContext) => {
    Object.assign(node('m2'), { zxid: 0x300000000n, znodes: 412 })
  }
  const taking = taken('zookeeper-files', await zookeeperFiles(), { opened })

  await expect(taking).rejects.toThrow('had a new leader while m2 was copied (epoch 3, the copy is of 2)')
})

test('a replicated log is taken with what it holds', async () => {
  expect(await taken('replicated-logs', await replicatedLog('replicated_log.tar.gz'))).toMatchObject({
    kind: 'replicated-logs',
    from: 'm2',
    logs: { replicated_log: { status: 'VOTING', begin: 77, end: 78 } },
  })
})

test('a torn log is not taken, and the file that is missing is named', async () => {
  await expect(taken('replicated-logs', await replicatedLog('replicated_log_torn.tar.gz'))).rejects.toThrow(
    'the replicated_log of m2 is not sound: 000686.ldb: is missing, and MANIFEST-000023 says it is live',
  )
})

test('logs that begin in a later epoch, with no snapshot, are refused unless they make what the server has', async () => {
  const root = unpackedFixture('no-snapshot')
  const logs = join(root, 'transactions/version-2')
  for (const name of readdirSync(logs)) if (name.startsWith('log.1')) rmSync(join(logs, name))
  const archive = execFileSync('sh', ['-c', withVariables(zookeeperCopyScript, { root, anyEpoch: 'yes' })], {
    stdio: 'pipe',
  })

  await expect(taken('zookeeper-files', archive)).rejects.toThrow(
    /lack transactions before 0x200000001: they make \d+ znodes/,
  )
})

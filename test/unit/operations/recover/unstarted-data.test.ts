// ZooKeeper's data as an abandoned recovery leaves it: one snapshot, and no log.
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { openZookeeperArchive } from '../../../../src/formats/zookeeper/open-archive.ts'
import { encodeRestoreSnapshot } from '../../../../src/formats/zookeeper/restore-snapshot.ts'
import { readExactTree } from '../../../../src/operations/recover/master-data.ts'
import { scratch } from '../../../utils/scratch.ts'
import { copyOf } from '../../clients/zookeeper/member-files.ts'
import { unpackedFixture } from '../../formats/zookeeper/run-hot-copy.ts'

const read = async (tar: Buffer) => readExactTree(await openZookeeperArchive(() => Readable.from([tar])))

async function readLoneSnapshot(name: string) {
  const { state } = await read(copyOf(unpackedFixture('3.4.14-small')))
  const addedZnodes = [{ path: '/dcosctl', data: Buffer.alloc(0), children: 0 }]
  const bytes = await Array.fromAsync(
    encodeRestoreSnapshot(state, { epoch: 0x101n, addedZnodes, now: 1, supportedKinds: 'none' }),
  )
  const root = scratch()
  mkdirSync(join(root, 'zookeeper/snapshot/version-2'), { recursive: true })
  writeFileSync(join(root, 'zookeeper/snapshot/version-2', name), Buffer.concat(bytes))
  return read(execFileSync('tar', ['-cf', '-', './zookeeper'], { cwd: root }))
}

test('the snapshot that dcosctl wrote is exact', async () => {
  expect(await readLoneSnapshot('snapshot.10100000000')).toMatchObject({ claim: 'exact', zxid: 0x10100000000n })
})

test("a server's later snapshot without its logs is not", async () => {
  await expect(readLoneSnapshot('snapshot.10200000000')).rejects.toThrow('can be proven')
})

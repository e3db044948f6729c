// Files of a member that does not serve: what may be claimed of them, how far its log reaches, and a copy that is kept on the node.
// @module-tag slow

import { execFileSync, spawnSync } from 'node:child_process'
import { appendFileSync, readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { withVariables } from '../../../../src/base/shell/script.ts'
import { getDataFolderVariables } from '../../../../src/cluster/discovery/zookeeper/zookeeper-server.ts'
import { decodeZookeeperArchive } from '../../../../src/formats/zookeeper/decode-archive.ts'
import {
  listEpochsAndDataFilesScript,
  printLogWithoutPaddingScript,
  streamSavedZookeeperCopyScript,
  zookeeperCopyScript,
} from '../../../../src/formats/zookeeper/hot-copy.ts'
import { findLastZxidInLog } from '../../../../src/formats/zookeeper/last-record.ts'
import { hotCopy, inPieces, unpackedFixture } from './run-hot-copy.ts'

/** The last transaction of the recorded files. */
const last = 0x20000028fn

const logsOf = (root: string) => join(root, 'transactions/version-2')
const newestLog = (root: string): string => {
  const [newest = ''] = readdirSync(logsOf(root)).toSorted().toReversed()
  return newest
}
const logBytes = (root: string, name: string): Buffer =>
  execFileSync('sh', ['-c', withVariables(printLogWithoutPaddingScript, { root, logName: name })])
const atRest = async (archive: Buffer) => decodeZookeeperArchive(inPieces(archive), { fuzzEnd: 'at rest' })

test('a log that ends in its padding makes the copy exact, though nobody said how far the snapshot reaches', async () => {
  const { archive } = await hotCopy(unpackedFixture('3.4.14-small'))

  expect(await atRest(archive)).toMatchObject({ exactAt: last, hasGap: false })
})

test.each([0, 7])('a newest log of %i bytes, as a full disk leaves it, is left out', async bytes => {
  const root = unpackedFixture('3.4.14-small')
  writeFileSync(join(logsOf(root), 'log.200000290'), Buffer.alloc(bytes))
  const { archive } = await hotCopy(root)

  expect(await atRest(archive)).toMatchObject({ exactAt: last, notes: [] })
})

test('a record that was torn by a power cut does not count, and is named', async () => {
  const root = unpackedFixture('3.4.14-small')
  const log = join(logsOf(root), newestLog(root))
  const data = readFileSync(log)
  const end = data.findLastIndex(byte => byte !== 0)
  truncateSync(log, end - 3)
  const { archive } = await hotCopy(root)

  const { exactAt, lastZxid, notes } = await atRest(archive)

  expect(lastZxid).toBe(last - 1n)
  expect(exactAt === undefined || exactAt === last - 1n).toBe(true)
  expect(notes.length).toBeGreaterThan(0)
})

test('a log without a trace of padding, right behind the snapshot, proves nothing', async () => {
  const root = unpackedFixture('3.4.14-small')
  const log = join(logsOf(root), newestLog(root))
  truncateSync(log, readFileSync(log).findLastIndex(byte => byte !== 0) + 1)
  const [snapshot = ''] = readdirSync(join(root, 'snapshot/version-2'))
    .filter(name => name.startsWith('snapshot.'))
    .toSorted()
    .toReversed()
  execFileSync('touch', ['-d', '2100-01-01', join(root, 'snapshot/version-2', snapshot)])
  const { archive } = await hotCopy(root)

  const { exactAt, notes } = await atRest(archive)

  expect(exactAt).toBeUndefined()
  expect(notes.map(({ expected }) => expected)).toContain(
    'to know which later transactions are partly in this snapshot',
  )
})

test('how far a log reaches is told by its last whole record', async () => {
  const root = unpackedFixture('3.4.14-small')

  const whole = await findLastZxidInLog(inPieces(logBytes(root, newestLog(root))))
  appendFileSync(join(logsOf(root), 'log.200000290'), Buffer.alloc(4096))
  const empty = await findLastZxidInLog(inPieces(logBytes(root, 'log.200000290')))

  expect(whole).toBe(last)
  expect(empty).toBeUndefined()
})

test('a member names its epochs, its snapshots and its logs, oldest first', () => {
  const root = unpackedFixture('3.4.14-small')
  writeFileSync(join(root, 'snapshot/version-2/currentEpoch'), '2')

  const said = execFileSync('sh', ['-c', withVariables(listEpochsAndDataFilesScript, { root })], { encoding: 'utf8' })

  expect(said.split('\n')).toContain('currentEpoch 2')
  expect(said).toMatch(/^log log\.[0-9a-f]+$/m)
  expect(said).toMatch(/^snapshot snapshot\.[0-9a-f]+$/m)
  expect(said.endsWith('end\n')).toBe(true)
})

test('a copy that is kept is what would have been shipped, and stays as it is when a server writes to the logs again', async () => {
  const root = unpackedFixture('3.4.14-small')
  const folder = join(root, '.dcosctl-stopped-copy.r1')
  const kept = spawnSync('sh', ['-c', withVariables(zookeeperCopyScript, { root, keepIn: folder })], {
    encoding: 'utf8',
  })
  const log = join(logsOf(root), newestLog(root))
  truncateSync(log, 20)

  const archive = execFileSync('sh', ['-c', withVariables(streamSavedZookeeperCopyScript, { folder })])

  expect(kept).toMatchObject({ status: 0, stdout: '' })
  expect(await atRest(archive)).toMatchObject({ exactAt: last })
  expect(readdirSync(root).filter(name => name.startsWith('.dcosctl'))).toEqual(['.dcosctl-stopped-copy.r1'])
  expect(statSync(folder).mode & 0o777).toBe(0o700)
})

test.each(['beside the snapshots', 'in a folder of their own'])(
  'with the logs %s, the copy is exact and nothing stays behind',
  async where => {
    const root = unpackedFixture('3.4.14-small')
    const isBeside = where.startsWith('beside')
    if (isBeside) execFileSync('sh', ['-c', 'mv transactions/version-2/* snapshot/version-2'], { cwd: root })
    const [dataDir, dataLogDir] = [join(root, 'snapshot'), join(root, isBeside ? 'snapshot' : 'transactions')]
    const server = { unit: '', port: 2181, dataDir, dataLogDir, root: dataDir, logDataFolder: dataLogDir }
    const files = () => readdirSync(root, { recursive: true }).toSorted()
    const before = files()

    const archive = execFileSync('sh', [
      '-c',
      withVariables(zookeeperCopyScript, { ...getDataFolderVariables(server), root: dataDir }),
    ])

    expect(await atRest(archive)).toMatchObject({ exactAt: last })
    expect(files()).toEqual(before)
  },
)

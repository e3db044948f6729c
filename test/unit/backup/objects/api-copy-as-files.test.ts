// A copy through the API, read as a snapshot.
import { expect, test } from 'vitest'
import { rebuildZookeeperStateFromFiles } from '../../../../src/backup/inspect/zookeeper.ts'
import { inexactZookeeperStateError } from '../../../../src/backup/inspect/zookeeper-text.ts'
import { convertApiCopyToFiles } from '../../../../src/backup/objects/api-copy-as-files.ts'
import { replayZookeeperApiCopy } from '../../../../src/backup/verify/open-zookeeper.ts'
import { connectionStringAdapter } from '../../../../src/cluster/context/connection-string-kind.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import { scratch } from '../../../utils/scratch.ts'

const line = (path: string, mzxid = '0x2', ephemeralOwner = '0x0') => ({
  path,
  dataBase64: Buffer.from(path).toString('base64'),
  acl: [{ perms: 31, scheme: 'digest', id: `user:${path}` }],
  stat: { czxid: '0x1', mzxid, pzxid: '0x1', ctime: 1, mtime: 2, version: 3, cversion: 0, aversion: 4, ephemeralOwner },
  persisted: { cversion: 7 },
})

const childrenFirst = [line('/a/b', '0x9'), line('/a-b', '0x2', '0xff00000000000001'), line('/a'), line('/')]
const copy = (header: object) =>
  bytesToStream(
    Buffer.from([{ znodes: 4, ...header }, ...childrenFirst].map(one => `${JSON.stringify(one)}\n`).join('')),
  )

async function inspect(header: object) {
  const { files, zxid, claim } = await convertApiCopyToFiles(copy(header))
  const apiCopy = { isExact: claim === 'exact' }
  const storedFiles = {
    backup: 'b',
    clusterKind: connectionStringAdapter,
    fuzzEnd: zxid,
    apiCopy,
    open: async () => files,
  }
  const found = await rebuildZookeeperStateFromFiles('b', { upTo: undefined, fuzzEnd: undefined, storedFiles })
  if (found.claim === 'none') throw new Error(found.reason)
  return found
}

test('lines in any order become the same znodes, with the sessions that own them', async () => {
  const { state, zxid, claim } = await inspect({ zxid: '0xa', claim: 'exact' })

  const znodes = new Map(
    await Array.fromAsync(state.znodes(), ([key, znode]) => [key, { ...znode, data: String(znode.data) }] as const),
  )
  expect([zxid, claim]).toEqual([10n, 'exact'])
  expect([...znodes.keys()].toSorted()).toEqual(['', '/a', '/a-b', '/a/b'])
  expect(znodes.get('/a')).toMatchObject({
    data: '/a',
    acl: [{ id: 'user:/a' }],
    version: 3,
    aversion: 4,
    cversion: 7,
    children: 1,
  })
  expect([...state.tree.sessions.keys()]).toEqual([0xff00000000000001n])
})

test.each([
  { zxid: '0x5', claim: 'except' },
  { zxid: null, claim: 'fuzzy' },
])('a copy that is $claim is never shown as exact', async header => {
  const found = await inspect(header)

  expect(found).toMatchObject({ claim: 'unproven', zxid: 9n })
  expect(inexactZookeeperStateError('b', found, undefined)?.message).toContain('not proven to be one state')
})

test('a copy that has a change from after its zxid fails verification', async () => {
  const content = {
    kind: 'zookeeper-znodes',
    from: 'zk1',
    serverVersion: '3.9.5',
    znodes: 4,
    claim: 'exact',
    zxid: '0x5',
  } as const

  await expect(replayZookeeperApiCopy(copy(content), scratch(), content, undefined)).rejects.toThrow(
    'zxid: the manifest says 0x5, replayed it is 0x9',
  )
})

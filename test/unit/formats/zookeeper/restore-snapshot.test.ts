// The image of a restore: what is written is what was proven, for our decoder and for a real ZooKeeper server that starts from it.
// @module-tag slow

import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { describe, expect, onTestFinished, test } from 'vitest'
import { openBatchClient } from '../../../../src/clients/zookeeper/batch/client.ts'
import { walkZnodes } from '../../../../src/clients/zookeeper/walk/walk.ts'
import { apiResponseToZnode } from '../../../../src/clients/zookeeper/walk/znode-line.ts'
import { AclIdTable } from '../../../../src/formats/zookeeper/acl-ids.ts'
import type { ZookeeperDataFiles } from '../../../../src/formats/zookeeper/data-files.ts'
import {
  type InspectedZookeeperState,
  rebuildAndVerifyZookeeperTree,
} from '../../../../src/formats/zookeeper/inspect.ts'
import { openFolderOrArchive } from '../../../../src/formats/zookeeper/open-files.ts'
import { formatZnodeJsonLine, znodeKeyToPath } from '../../../../src/formats/zookeeper/print-tree.ts'
import type { ReplayRulesVersion } from '../../../../src/formats/zookeeper/replay.ts'
import {
  encodeRestoreSnapshot,
  getRestoreSnapshotFileName,
  measureRestoreSnapshot,
  type RestoreSnapshotOptions,
} from '../../../../src/formats/zookeeper/restore-snapshot.ts'
import { getClientVisibleOwner, type Znode } from '../../../../src/formats/zookeeper/tree.ts'
import { encodeSnapshot } from '../../../../src/formats/zookeeper/write-snapshot.ts'
import fc from '../../../utils/fast-check.ts'
import { unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'
import { ensembleUnavailable } from '../../clients/zookeeper/ensemble.ts'
import { create } from '../../operations/restore/subtree/real-tree.ts'
import { fixture, wholeNames } from './fixtures.ts'
import { znodesIn } from './printed.ts'
import { startZookeeper } from './real-zookeeper.ts'

const epoch = 0x20n
const options: RestoreSnapshotOptions = {
  epoch,
  addedZnodes: [
    { path: '/dcosctl', data: Buffer.alloc(0), children: 1 },
    { path: '/dcosctl/claim', data: Buffer.from('whose'), children: 0 },
  ],
  now: 1_700_000_000_000,
  supportedKinds: 'containers-and-ttl',
}

const proven = async (files: ZookeeperDataFiles): Promise<InspectedZookeeperState> => {
  const found = await rebuildAndVerifyZookeeperTree(files)
  if (found.claim === 'none') throw new Error(found.reason)
  return found
}

const imageOf = async (files: ZookeeperDataFiles, more: Partial<RestoreSnapshotOptions> = {}): Promise<Buffer> => {
  const { state } = await proven(files)
  return buffer(encodeRestoreSnapshot(state, { ...options, ...more }))
}

const filesOf = (bytes: Buffer): ZookeeperDataFiles => ({
  names: [getRestoreSnapshotFileName(epoch)],
  async *open() {
    yield bytes
  },
})

interface Tree {
  readonly znodes: ReadonlyMap<string, Znode>
  readonly sessions: ReadonlyMap<bigint, number>
}

/** A snapshot without a digest is taken for one whose end is not known; the image's end is its name. */
async function treeOf(bytes: Buffer): Promise<Tree> {
  const found = await rebuildAndVerifyZookeeperTree(filesOf(bytes), { fuzzEnd: epoch << 32n, rules: '3.6' })
  if (found.claim === 'none') throw new Error(`${found.reason} ${JSON.stringify(found.notes)}`)
  return { znodes: await znodesIn(found), sessions: found.state.tree.sessions }
}

/** The znodes that an image keeps, each as a line, without what depends on how many ephemeral children are left out. */
const kept = ({ znodes }: Tree, rules: ReplayRulesVersion): readonly string[] =>
  [...znodes]
    .filter(
      ([key, { ephemeralOwner }]) => getClientVisibleOwner(ephemeralOwner, rules) === 0n && !key.startsWith('/dcosctl'),
    )
    .map(([key, znode]) => formatZnodeJsonLine(key, { ...znode, children: 0 }, rules))
    .sort()

describe.each(wholeNames.filter(name => /stopped|quirks|pzxid|3.8.0-hot$/.test(name)))('%s', name => {
  test('its image holds every persistent znode with data, ACL and each field of its stat', async () => {
    const files = await openFolderOrArchive(fixture(name))
    const truth = await rebuildAndVerifyZookeeperTree(files)
    if (truth.claim === 'none') throw new Error(truth.reason)

    const tree = await treeOf(await imageOf(files))

    expect(kept(tree, truth.state.rules)).toEqual(
      kept({ znodes: await znodesIn(truth), sessions: new Map() }, truth.state.rules),
    )
    expect(tree.znodes.get('/dcosctl/claim')?.data?.toString()).toBe('whose')
    expect([...tree.sessions]).toEqual([])
  })
})

test('containers and TTL nodes become persistent for a server that does not know them, and are counted', async () => {
  const files = await openFolderOrArchive(fixture('3.8.0-stopped'))
  const { state } = await proven(files)
  const { containerCount, ttlZnodeCount } = (await measureRestoreSnapshot(state)).znodeCounts

  const tree = await treeOf(await imageOf(files, { supportedKinds: 'none' }))

  expect(Math.min(containerCount, ttlZnodeCount)).toBeGreaterThan(0)
  expect([...tree.znodes.values()].filter(({ ephemeralOwner }) => ephemeralOwner !== 0n)).toEqual([])
})

const bytes = fc.uint8Array({ maxLength: 300 }).map(array => Buffer.from(array))
const zxid = fc.bigInt({ min: 0n, max: epoch << 32n })
const int = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 })
const text = bytes.map(each => each.toString('latin1'))
const acl = fc.array(fc.record({ perms: fc.integer({ min: 0, max: 31 }), scheme: text, id: text }), { maxLength: 3 })
const znode = fc.record({
  data: fc.option(bytes),
  acl,
  czxid: zxid,
  mzxid: zxid,
  ctime: fc.integer({ min: -1, max: 2 ** 50 }),
  mtime: fc.integer({ min: 0, max: 2 ** 50 }),
  version: int,
  cversion: int,
  aversion: int,
  ephemeralOwner: fc.constant(0n),
  pzxid: zxid,
})

test('any znodes come back from what was written as they were', async () => {
  await fc.assert(
    fc.property(fc.array(znode, { minLength: 1, maxLength: 40 }), async znodes => {
      const all = znodes.map((one, at): [string, Znode] => [at === 0 ? '' : `/n${at}`, { ...one, children: 0 }])
      const acls = new AclIdTable()
      for (const [, { acl }] of all) acls.idOf(acl ?? [])
      async function* batches() {
        yield all.slice(0, 1)
        yield all.slice(1)
      }

      const tree = await treeOf(await buffer(encodeSnapshot(acls, batches())))

      const bare = (entries: Iterable<[string, Znode]>) =>
        [...entries].map(([key, one]) => [key, { ...one, children: 0 }])
      expect(bare(tree.znodes)).toEqual(bare(all))
    }),
    { numRuns: 60 },
  )
})

test(
  'a real ZooKeeper 3.8 serves the image: to a client nothing differs, and names in sequence go on',
  unless(ensembleUnavailable),
  async () => {
    const root = scratch()
    const image = await imageOf(await openFolderOrArchive(fixture('3.8.0-stopped')))
    mkdirSync(join(root, 'snapshot/version-2'), { recursive: true })
    writeFileSync(join(root, 'snapshot/version-2', getRestoreSnapshotFileName(epoch)), image)
    const { znodes } = await treeOf(image)
    // Some znodes may only be read by others.
    const server = await startZookeeper(root, ['-Dzookeeper.skipACL=yes', '-Dzookeeper.extendedTypesEnabled=true'])
    onTestFinished(() => server.stop())
    const pipe = await openBatchClient({ endpoints: [dialOf(server.port)], timeoutMs: 10_000 })
    onTestFinished(() => pipe.close())
    const served: string[] = []

    await walkZnodes(pipe, '/', {
      isWanted: path => !path.startsWith('/zookeeper'),
      onZnode: each => served.push(line(each.path === '/' ? '' : each.path, apiResponseToZnode(each))),
    })
    const next = await create(pipe, '/ext/next-', null, sequential)

    const shown = [...znodes].filter(([key]) => !key.startsWith('/zookeeper'))
    expect(served.sort()).toEqual(shown.map(([key, znode]) => line(key, znode)).sort())
    const { cversion = 0 } = znodes.get('/ext') ?? {}
    expect(next).toBe(`/ext/next-${String(cversion).padStart(10, '0')}`)
  },
)

const sequential = 2

const dialOf = (port: number) => ({
  name: 'zk',
  async connect() {
    const socket = connect(port, '127.0.0.1')
    await once(socket, 'connect')
    return socket
  },
})

/** Clients are not shown which kind of persistent znode it is. */
const line = (key: string, znode: Znode): string =>
  formatZnodeJsonLine(znodeKeyToPath(key), { ...znode, ephemeralOwner: 0n }, '3.6')

test('an edited znode gets its counter, whether the backup has it or not', async () => {
  const files = await openFolderOrArchive(fixture('3.4.14-small'))
  const paths = ['/zookeeper/quota', '/new/counter']
  const image = await imageOf(files, {
    dataByPath: new Map(paths.map(path => [path, null])),
    counterByPath: new Map(paths.map(path => [path, 1_000_007])),
  })

  const { znodes } = await treeOf(image)
  expect(paths.map(path => znodes.get(path)?.cversion)).toEqual([1_000_007, 1_000_007])
})

// The bounded-memory reading where real servers' files don't take it: huge znodes, another order, a znode without its parent.
// @module-tag slow

import { expect, test } from 'vitest'
import { z } from 'zod'
import type { ZookeeperDataFiles } from '../../../../src/formats/zookeeper/data-files.ts'
import { rebuildAndVerifyZookeeperTree } from '../../../../src/formats/zookeeper/inspect.ts'
import { hashPath } from '../../../../src/formats/zookeeper/path-hash.ts'
import { heldIn, znodeLines } from './printed.ts'
import { writtenOver } from './run-hot-copy.ts'
import { buffer, int, logFile, snapshotFile, string, type WrittenZnode } from './write-files.ts'

const znode = (path: string, bytes = 3): WrittenZnode => ({
  path,
  data: Buffer.alloc(bytes, path),
  aclId: -1n,
  czxid: 1n,
  mzxid: 1n,
  ctime: 1000,
  mtime: 1000,
  version: 0,
  cversion: 2,
  aversion: 0,
  ephemeralOwner: 0n,
  pzxid: 1n,
})

function snapshotOf(znodes: readonly WrittenZnode[]): ZookeeperDataFiles {
  const file = snapshotFile({ sessions: [], acls: [], znodes, digest: { zxid: 5n, tree: 0n } })
  return { names: ['snapshot.5'], open: () => writtenOver(file, 100_000) }
}

const line = z.object({ path: z.string(), dataBase64: z.string(), stat: z.object({ cversion: z.number() }) })
const parentOf = (path: string) => path.slice(0, path.lastIndexOf('/'))

/** What comes out, about so many bytes held at a time, is what was written, children counted, in the order of the paths. */
async function expectWhole(
  files: ZookeeperDataFiles,
  written: readonly WrittenZnode[],
  heldBytes: number,
): Promise<void> {
  const found = await rebuildAndVerifyZookeeperTree(files)
  if (found.claim === 'none') throw new Error(found.reason)
  const lines = (await znodeLines(found, heldBytes)).map(text => line.parse(JSON.parse(text)))
  const wanted = written.map(({ path, data, cversion }) => {
    const children = written.filter(other => other.path !== '' && parentOf(other.path) === path).length
    return { path: path || '/', dataBase64: data?.toString('base64'), stat: { cversion: 2 * cversion - children } }
  })
  expect(lines).toEqual(wanted.toSorted((a, b) => (a.path < b.path ? -1 : 1)))
}

test('znodes bigger than a block, and blocks that fill up, come out whole and in order', async () => {
  const paths = ['', '/b', '/b/é', '/b/z', '/a', '/a/c', '/a-b', '/a/b']
  const sizes = [0, 1_600_000, 10, 700_000, 600_000, 1_100_000, 5, 900_000]
  const znodes = paths.map((path, at) => znode(path, sizes[at]))
  await expectWhole(snapshotOf(znodes), znodes, 1_000_000)
  await expectWhole(snapshotOf(znodes), znodes, 100_000_000)
})

test('znodes in the order of their bytes, where a parent is not right before its children, are taken', async () => {
  const znodes = ['', '/a', '/a-b', '/a-b/x', '/a/b'].map(path => znode(path))
  await expectWhole(snapshotOf(znodes), znodes, 100)
})

test('a znode whose parent is missing, or comes later, is damage', async () => {
  for (const paths of [
    ['', '/a', '/b/c'],
    ['', '/a/b', '/a'],
    ['/a', ''],
  ]) {
    const files = snapshotOf(paths.map(path => znode(path)))
    expect((await rebuildAndVerifyZookeeperTree(files)).claim, paths.join()).toBe('none')
  }
})

test('a znode whose path has the hash of one that the logs change is held, too, and comes out as it went in', async () => {
  const byHash = new Map<number, string>()
  let pair: readonly [string, string] | undefined
  for (let at = 0; !pair; at++) {
    const path = `/${at}`
    const hash = hashPath(Buffer.from(path), 0, path.length)
    const other = byHash.get(hash)
    if (other !== undefined) pair = [other, path]
    byHash.set(hash, path)
  }
  const [changed, same] = pair
  const znodes = ['', changed, `${changed}/below`, same, `${same}/below`].map(path => znode(path))
  const snapshot = snapshotFile({ sessions: [], acls: [], znodes, digest: { zxid: 5n, tree: 0n } })
  const body = Buffer.concat([string(changed), buffer(Buffer.from('new')), int(1)])
  const log = logFile([{ session: 1n, zxid: 6n, time: 2000, type: 5, body }], 4096)
  const files = {
    names: ['snapshot.5', 'log.6'],
    open: (name: string) => writtenOver(name === 'log.6' ? log : snapshot, 1000),
  }
  const after = znodes.map(each => (each.path === changed ? { ...each, data: Buffer.from('new') } : each))
  await expectWhole(files, after, 100_000)
  const large = await rebuildAndVerifyZookeeperTree(files)
  if (large.claim === 'none') throw new Error(large.reason)
  const held = heldIn(large.state.tree.znodes)
  expect([...held.keys()].sort()).toEqual([changed, same].sort())
  expect(held.get(changed)?.data?.toString()).toBe('new')
  expect(held.get(same)).toMatchObject({ children: 1, version: 0 })
})

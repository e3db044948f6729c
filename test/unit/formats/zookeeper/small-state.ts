// A state of a few znodes, told by their data.

import type { DataTree } from '../../../../src/formats/zookeeper/data-tree.ts'
import { rebuildAndVerifyZookeeperTree } from '../../../../src/formats/zookeeper/inspect.ts'
import { writtenOver } from './run-hot-copy.ts'
import { snapshotFile, type WrittenZnode } from './write-files.ts'

/** Data by path, below the root; parents are made where they are missing. */
export type Content = Readonly<Record<string, string>>

const znode = (path: string, data: string): WrittenZnode => ({
  path,
  data: Buffer.from(data),
  aclId: data.startsWith('acl') ? 1n : -1n,
  czxid: 1n,
  mzxid: 1n,
  pzxid: 1n,
  ctime: 1000,
  mtime: 1000,
  version: 0,
  cversion: 0,
  aversion: 0,
  ephemeralOwner: data === 'ephemeral' ? 0xf000000000000001n : 0n,
})

export const whole = (content: Content): ReadonlyMap<string, string> => {
  const all = new Map([['', '']])
  for (const path of Object.keys(content).toSorted()) {
    const parts = path.split('/').slice(1)
    for (const at of parts.keys()) {
      const above = `/${parts.slice(0, at + 1).join('/')}`
      if (!all.has(above)) all.set(above, content[above] ?? 'made')
    }
  }
  return all
}

export async function stateOf(content: Content): Promise<DataTree> {
  const znodes = [...whole(content)].map(([path, data]) => znode(path, data))
  const acls = [[1n, [{ perms: 1, scheme: 'world', id: 'anyone' }]]] as const
  const file = snapshotFile({ sessions: [], acls, znodes, digest: { zxid: 5n, tree: 0n } })
  const found = await rebuildAndVerifyZookeeperTree(
    { names: ['snapshot.5'], open: () => writtenOver(file) },
    { rules: '3.4' },
  )
  if (found.claim === 'none') throw new Error(found.reason)
  return found.state
}

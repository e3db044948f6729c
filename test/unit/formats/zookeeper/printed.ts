// A whole state in memory, as znodes or as the lines that `inspect zookeeper --json` prints.

import { ByteSpan } from '../../../../src/formats/zookeeper/byte-range.ts'
import type { InspectedZookeeperState, ZookeeperInspection } from '../../../../src/formats/zookeeper/inspect.ts'
import { formatZnodeLineBatches } from '../../../../src/formats/zookeeper/print-large.ts'
import { formatJsonHeaderLine, formatUnverifiableStateJsonLine } from '../../../../src/formats/zookeeper/print-tree.ts'
import type { Znode, ZnodeTable } from '../../../../src/formats/zookeeper/znode-table.ts'

/** By their keys. */
export async function znodesIn({ state }: Pick<InspectedZookeeperState, 'state'>): Promise<ReadonlyMap<string, Znode>> {
  const znodes = new Map<string, Znode>()
  for await (const [key, znode] of state.znodes())
    znodes.set(key, { ...znode, data: znode.data && Buffer.from(znode.data) })
  return znodes
}

/** All that a table holds, by their keys; data are views. */
export const heldIn = (table: ZnodeTable): ReadonlyMap<string, Znode> =>
  new Map([...table.handles()].map(handle => [table.key(handle), table.znode(handle)]))

/** Puts a znode there, in place of one that was. Parents don't count it. */
export function put(table: ZnodeTable, key: string, znode: Znode): void {
  const known = table.findKey(key)
  if (known !== 0) table.remove(known)
  const spanOf = (bytes: Buffer) => new ByteSpan(bytes, 0, bytes.length)
  const data = znode.data && spanOf(znode.data)
  const handle = table.add(spanOf(Buffer.from(key, 'latin1')), data, znode.acl)
  table.setCreated(handle, znode.czxid, znode.ctime, znode.ephemeralOwner)
  table.setData(handle, data, znode)
  table.setPzxid(handle, znode.pzxid)
  table.setCversion(handle, znode.cversion)
  table.setAcl(handle, znode.acl, znode.aversion)
  table.addChildren(handle, znode.children)
}

/** A line per znode; of the snapshot about `heldBytes` are held at a time. */
export async function znodeLines(
  { state }: Pick<InspectedZookeeperState, 'state'>,
  heldBytes = 1_000_000,
): Promise<readonly string[]> {
  const lines: string[] = []
  for await (const batch of formatZnodeLineBatches(state, () => true, heldBytes)) lines.push(...batch)
  return lines
}

/** The first line, and then those of the znodes. */
export async function printed(inspection: ZookeeperInspection, heldBytes?: number): Promise<readonly string[]> {
  if (inspection.claim === 'none') return [formatUnverifiableStateJsonLine(inspection)]
  const { state } = inspection
  return [
    formatJsonHeaderLine(inspection, state.totals, state.tree.sessions),
    ...(await znodeLines(inspection, heldBytes)),
  ]
}

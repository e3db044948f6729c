// The lists in ZooKeeper through which etcd and CockroachDB find their members, and the locks that guard them.
import { setTimeout as sleep } from 'node:timers/promises'
import { listAt, parseJson } from './json.ts'
import type { ZookeeperSession } from './zookeeper-session.ts'

const lockTimeoutMs = 5_000

export const formatMemberList = (nodes: readonly string[]): string =>
  `{"nodes": [${nodes.map(node => `"${node}"`).join(', ')}]}`

/** Creates the znode, empty, where it is missing. */
export async function readMemberList(session: ZookeeperSession, path: string): Promise<readonly string[]> {
  await session.ensure(path)
  await session.sync(path)
  return listAt(parseJson((await session.read(path)) || '{}'), 'nodes').map(String)
}

/** Returns the list with `address` in it. */
export async function addToMemberList(
  session: ZookeeperSession,
  path: string,
  address: string,
): Promise<readonly string[]> {
  const nodes = await readMemberList(session, path)
  if (nodes.includes(address)) return nodes
  await session.write(path, formatMemberList([...nodes, address]))
  return [...nodes, address]
}

/** The lock is held until the session ends. Throws after five seconds. */
export async function takeLock(session: ZookeeperSession, path: string): Promise<void> {
  await session.ensure(path)
  const own = await session.create(`${path}/__lock__`, '', 'ephemeral-sequential')
  for (const due = Date.now() + lockTimeoutMs; Date.now() < due; await sleep(100))
    if (`${path}/${(await session.children(path)).toSorted()[0]}` === own) return
  throw new Error(`another master holds ${path}`)
}

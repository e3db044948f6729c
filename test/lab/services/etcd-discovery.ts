// Decides whether this master's real etcd founds a cluster or joins one. Rules: dcos/dcos packages/etcd, etcd_discovery.py.
import { execFile } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { addToMemberList, readMemberList, takeLock } from './member-list.ts'
import type { ZookeeperSession } from './zookeeper-session.ts'

export const etcdMemberList = '/etcd/nodes'
export const etcdPaths = {
  data: '/var/lib/dcos/etcd/default.etcd',
  initialNodes: '/var/lib/dcos/etcd/initial-nodes',
  initialState: '/var/lib/dcos/etcd/initial-state',
} as const

export const formatInitialCluster = (nodes: readonly string[]): string =>
  nodes.map(node => `etcd-${node}=https://${node}:2380`).join(',')

export async function joinEtcd(session: ZookeeperSession, address: string): Promise<void> {
  for (const path of ['/etcd/locking', etcdMemberList]) await session.ensure(path)
  if (Object.values(etcdPaths).every(existsSync)) return
  await takeLock(session, '/etcd/locking')
  const listed = await readMemberList(session, etcdMemberList)
  if (listed.length > 0 && !listed.includes(address)) await addMember(await findHealthy(listed), address)
  else if (listed.length > 0 && !existsSync(etcdPaths.data)) await replaceMember(await findHealthy(listed), address)
  const nodes = await addToMemberList(session, etcdMemberList, address)
  writeFileSync(etcdPaths.initialNodes, formatInitialCluster(nodes))
  writeFileSync(etcdPaths.initialState, listed.length === 0 ? 'new' : 'existing')
}

async function etcdctl(node: string, ...words: readonly string[]): Promise<string> {
  const program = '/opt/mesosphere/active/etcd/bin/etcdctl'
  return (await promisify(execFile)(program, ['--endpoints', `http://${node}:2379`, ...words])).stdout
}

/** The original asks one after the other, and so takes five seconds for each that is down. */
const findHealthy = (nodes: readonly string[]): Promise<string> =>
  Promise.any(nodes.map(node => etcdctl(node, 'endpoint', 'health').then(() => node))).catch(() => {
    throw new Error(`ZooKeeper lists ${nodes.join(', ')} as members, and none is healthy`)
  })

/** A member that was added and has never started has no name, and is not found. */
async function findMemberId(healthy: string, address: string): Promise<string | undefined> {
  const rows = (await etcdctl(healthy, 'member', 'list')).split('\n').map(line => line.split(', '))
  return rows.find(([, , name]) => name === `etcd-${address}`)?.[0]
}

async function addMember(healthy: string, address: string): Promise<void> {
  if (await findMemberId(healthy, address)) return
  await etcdctl(healthy, 'member', 'add', `etcd-${address}`, `--peer-urls=https://${address}:2380`)
}

async function replaceMember(healthy: string, address: string): Promise<void> {
  const id = await findMemberId(healthy, address)
  if (id) await etcdctl(healthy, 'member', 'remove', id)
  await addMember(healthy, address)
}

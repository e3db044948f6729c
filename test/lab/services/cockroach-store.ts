// What a node of the simulated CockroachDB keeps on its disk, and how it asks the others for theirs.
import { randomUUID } from 'node:crypto'
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import type { Databases } from './cockroach-sql.ts'
import { post } from './http.ts'

export const cockroachPort = 26257
export const cockroachMemberList = '/cockroach/nodes'
export const cockroachStoreFile = '/var/lib/dcos/cockroach/simulated-store.json'
/** The addresses that this node tries to join, separated by commas. */
export const cockroachJoinFile = '/run/dcos/cockroach/nodes'

type Member = { readonly nodeId: string; readonly address: string }

/** The same on all members, but for those that have missed a revision. */
export type Replica = { readonly revision: number; readonly members: readonly Member[]; readonly databases: Databases }
export type Store = { readonly clusterId: string; readonly nodeId: string; readonly replica: Replica }

/** Returns the store of the only member of a new cluster. */
export function buildFirstStore(address: string): Store {
  const nodeId = randomUUID()
  return { clusterId: randomUUID(), nodeId, replica: { revision: 0, members: [{ nodeId, address }], databases: {} } }
}

export const readStore = (): Store | undefined =>
  existsSync(cockroachStoreFile) ? JSON.parse(readFileSync(cockroachStoreFile, 'utf8')) : undefined

export function writeStore(store: Store): void {
  writeFileSync(`${cockroachStoreFile}.new`, JSON.stringify(store))
  renameSync(`${cockroachStoreFile}.new`, cockroachStoreFile)
}

export type Peer = { readonly address: string; readonly store: Store }

/** Returns the members that answer with a store of this cluster, this one included, and the newest replica among them. */
export async function findPeers(own: Store): Promise<{ peers: readonly Peer[]; newest: Replica; hasQuorum: boolean }> {
  const asked = own.replica.members.map(async ({ nodeId, address }): Promise<readonly Peer[]> => {
    if (nodeId === own.nodeId) return [{ address, store: own }]
    const store = (await post(address, cockroachPort, '/store', {}, 2_000).catch(() => null)) as Store | null
    return store?.clusterId === own.clusterId ? [{ address, store }] : []
  })
  const answered = (await Promise.all(asked)).flat()
  const newest = answered
    .map(({ store }) => store.replica)
    .reduce((a, b) => (b.revision > a.revision ? b : a), own.replica)
  const peers = answered.filter(({ store }) => newest.members.some(({ nodeId }) => nodeId === store.nodeId))
  return { peers, newest, hasQuorum: peers.length > newest.members.length / 2 }
}

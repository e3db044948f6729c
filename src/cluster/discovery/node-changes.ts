// Finds what differs between a node and its last healthy record, or else a healthy peer.
import type { NodeName } from '../../plan/types.ts'
import { type ClusterContext, listMasterNames } from '../context/cluster-context.ts'
import { compareNodeFacts, type FactChange } from '../host/fact-changes.ts'
import { discoverAgents } from './mesos-leader.ts'
import { fetchNodeRecord, type NodeRecord, readNodeRecords } from './node-records.ts'

export interface NodeComparison {
  readonly node: NodeName
  /** The peer that the node was compared with, or null for its own record. */
  readonly peer: NodeName | null
  /** The time of the record, or of the look at the peer, in ISO 8601. */
  readonly at: string
  readonly changes: readonly FactChange[]
}

const compare = (node: NodeName, current: NodeRecord, before: NodeRecord, peer: NodeName | null): NodeComparison => ({
  node,
  peer,
  at: before.at,
  changes: compareNodeFacts(before.facts, current.facts, {
    isPeer: peer !== null,
    hasSameKey: before.keyId === current.keyId,
  }),
})

const hasUnexpectedChange = (comparison: NodeComparison | undefined): boolean =>
  comparison?.changes.some(({ isExpected }) => !isExpected) ?? false

/**
 * Compares the node with its last healthy record. If that shows nothing, the fault may be older than the record, and
 * have struck only at a restart: then a healthy peer is tried, and the record before. Returns undefined if there is
 * nothing to compare with.
 * @param mayBePeer says whether another node is known to be free of the fault
 * @throws if the node can't be asked
 */
export async function findNodeChanges(
  ctx: ClusterContext,
  node: NodeName,
  mayBePeer: (other: NodeName) => boolean = () => true,
): Promise<NodeComparison | undefined> {
  const [current, records] = await Promise.all([fetchNodeRecord(ctx, node), readNodeRecords(ctx, node)])
  const [last, earlier] = records.map(record => compare(node, current, record, null))
  if (hasUnexpectedChange(last)) return last
  const withPeer = await compareWithHealthyPeer(ctx, node, current, mayBePeer)
  return [withPeer, earlier].find(hasUnexpectedChange) ?? last ?? withPeer
}

const maxPeersToQuery = 3

async function compareWithHealthyPeer(
  ctx: ClusterContext,
  node: NodeName,
  current: NodeRecord,
  mayBePeer: (other: NodeName) => boolean,
): Promise<NodeComparison | undefined> {
  const masters = listMasterNames(ctx)
  const all = masters.includes(node)
    ? masters
    : (await discoverAgents(ctx).catch(() => [])).flatMap(({ name, standing }) => (standing === 'active' ? [name] : []))
  const pending = all
    .filter(other => other !== node && mayBePeer(other))
    .slice(0, maxPeersToQuery)
    .map(peer => ({ peer, answer: fetchNodeRecord(ctx, peer).catch(() => undefined) }))
  for (const { peer, answer } of pending) {
    const record = await answer
    if (record?.isHealthy && record.services === current.services) return compare(node, current, record, peer)
  }
  return undefined
}

/** @throws if either node can't be asked */
export async function compareTwoNodes(ctx: ClusterContext, node: NodeName, peer: NodeName): Promise<NodeComparison> {
  const [current, other] = await Promise.all([fetchNodeRecord(ctx, node), fetchNodeRecord(ctx, peer)])
  return compare(node, current, other, peer)
}

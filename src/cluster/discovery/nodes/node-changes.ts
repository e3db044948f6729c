// Finds what differs between a node and its last healthy record, or else a healthy peer.
import type { NodeName } from '../../../plan/types.ts'
import { type ClusterContext, listMasterNames } from '../../context/cluster-context.ts'
import { compareNodeFacts, type FactChange } from '../../host/fact-changes.ts'
import { discoverAgents } from '../mesos/mesos-leader.ts'
import { fetchNodeRecord, type NodeRecord, readNodeRecords } from './node-records.ts'

export interface NodeComparison {
  readonly node: NodeName
  /** The peer that the node was compared with, or null for its own record. */
  readonly peer: NodeName | null
  /** The time of the record, or of the look at the peer, in ISO 8601. */
  readonly at: string
  readonly changes: readonly FactChange[]
}

const compare = (node: NodeName, present: NodeRecord, baseline: NodeRecord, peer: NodeName | null): NodeComparison => ({
  node,
  peer,
  at: baseline.at,
  changes: compareNodeFacts(baseline.facts, present.facts, {
    isPeer: peer !== null,
    hasSameKey: baseline.keyId === present.keyId,
  }),
})

const hasUnexpectedChange = (nodeComparison: NodeComparison | undefined): boolean =>
  nodeComparison?.changes.some(({ isExpected }) => !isExpected) ?? false

/**
 * Compares the node with its last healthy record. If that shows nothing, the fault may be older than the record, and
 * have struck only at a restart: then a healthy peer is tried, and the record before. Returns undefined if there is
 * nothing to compare with.
 * @param peerFilter says whether another node is known to be free of the fault
 * @throws if the node can't be asked
 */
export async function findNodeChanges(
  ctx: ClusterContext,
  node: NodeName,
  peerFilter: (candidatePeer: NodeName) => boolean = () => true,
): Promise<NodeComparison | undefined> {
  const [currentRecord, storedRecords] = await Promise.all([fetchNodeRecord(ctx, node), readNodeRecords(ctx, node)])
  const [diffToLatest, vsEarlier] = storedRecords.map(storedRecord => compare(node, currentRecord, storedRecord, null))
  if (hasUnexpectedChange(diffToLatest)) return diffToLatest
  const peerComparison = await compareWithHealthyPeer(ctx, node, currentRecord, peerFilter)
  return [peerComparison, vsEarlier].find(hasUnexpectedChange) ?? diffToLatest ?? peerComparison
}

const maxPeersToQuery = 3

async function compareWithHealthyPeer(
  ctx: ClusterContext,
  node: NodeName,
  ownRecord: NodeRecord,
  mayBePeer: (candidatePeer: NodeName) => boolean,
): Promise<NodeComparison | undefined> {
  const masterNames = listMasterNames(ctx)
  const candidatePeers = masterNames.includes(node)
    ? masterNames
    : (await discoverAgents(ctx).catch(() => [])).flatMap(({ name, state }) => (state === 'active' ? [name] : []))
  const peerQueries = candidatePeers
    .filter(candidateName => candidateName !== node && mayBePeer(candidateName))
    .slice(0, maxPeersToQuery)
    .map(peerName => ({ peer: peerName, pendingRecord: fetchNodeRecord(ctx, peerName).catch(() => undefined) }))
  for (const { peer, pendingRecord } of peerQueries) {
    const ofPeer = await pendingRecord
    if (ofPeer?.isHealthy && ofPeer.services === ownRecord.services) return compare(node, ownRecord, ofPeer, peer)
  }
  return undefined
}

/** @throws if either node can't be asked */
export async function compareTwoNodes(ctx: ClusterContext, node: NodeName, peer: NodeName): Promise<NodeComparison> {
  const [nodeRecord, peerRecord] = await Promise.all([fetchNodeRecord(ctx, node), fetchNodeRecord(ctx, peer)])
  return compare(node, nodeRecord, peerRecord, peer)
}

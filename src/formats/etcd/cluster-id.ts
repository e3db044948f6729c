// Computes the id of a new etcd cluster (etcd-io/etcd etcdserver/api/membership, `NewMember` and `genID`).
import { createHash } from 'node:crypto'

const first8BytesOfSha1 = (input: string | Buffer): Buffer => createHash('sha1').update(input).digest().subarray(0, 8)

/** Returns the id, in decimal, of the cluster that members with one peer URL each form under this token. */
export function computeEtcdClusterId(peerUrls: readonly string[], clusterToken: string): string {
  const sortedMemberIdBytes = peerUrls.map(url => first8BytesOfSha1(url + clusterToken)).toSorted(Buffer.compare)
  return String(first8BytesOfSha1(Buffer.concat(sortedMemberIdBytes)).readBigUInt64BE())
}

// Reads fields of a znode's stat in place.
// Source: apache/zookeeper `zookeeper.jute`, class Stat.

export const statBytes = 68
/** Up to the owner, a stat has the same layout as in a snapshot. */
export const sharedStatBytes = 52

/** True if the znode's data or list of children changed after this zxid. ACL changes don't count. */
export function hasZnodeChangedAfterZxid(rawStat: Buffer, zxid: bigint): boolean {
  return rawStat.readBigInt64BE(0) > zxid || rawStat.readBigInt64BE(8) > zxid || rawStat.readBigInt64BE(60) > zxid
}

export const readCzxid = (statBuffer: Buffer): bigint => statBuffer.readBigInt64BE(0)
export const readMzxid = (statBuffer: Buffer): bigint => statBuffer.readBigInt64BE(8)
export const readPzxid = (statBuffer: Buffer): bigint => statBuffer.readBigUInt64BE(60)
export const readCtime = (statBuffer: Buffer): number => Number(statBuffer.readBigInt64BE(16))
export const readMtime = (statBuffer: Buffer): number => Number(statBuffer.readBigInt64BE(24))
export const readDataVersion = (statBuffer: Buffer): number => statBuffer.readInt32BE(32)
const readCversion = (statBuffer: Buffer): number => statBuffer.readInt32BE(36)
export const readAclVersion = (statBuffer: Buffer): number => statBuffer.readInt32BE(40)
/**
 * Returns the owning session, or 0. Containers and TTL znodes also give 0, because the API shows them as persistent.
 */
export const readEphemeralOwner = (statBuffer: Buffer): bigint => statBuffer.readBigUInt64BE(44)
export const readDataLength = (statBuffer: Buffer): number => statBuffer.readInt32BE(52)
export const readChildCount = (statBuffer: Buffer): number => statBuffer.readInt32BE(56)

/**
 * Returns the number of children ever created, which is the next sequential number. The server reports cversion as 2 ×
 * created − children (DataNode.java), which overflows from 2^30 on.
 */
export const readCreatedChildCount = (stat: Buffer): number => (readCversion(stat) + readChildCount(stat)) >>> 1

// Reads fields of a znode's stat in place.
// Source: apache/zookeeper `zookeeper.jute`, class Stat.

export const statBytes = 68

/** True if the znode's data or list of children changed after this zxid. ACL changes don't count. */
export function hasZnodeChangedAfterZxid(stat: Buffer, zxid: bigint): boolean {
  return stat.readBigInt64BE(0) > zxid || stat.readBigInt64BE(8) > zxid || stat.readBigInt64BE(60) > zxid
}

export const readCzxid = (stat: Buffer): bigint => stat.readBigInt64BE(0)
export const readPzxid = (stat: Buffer): bigint => stat.readBigUInt64BE(60)
export const readCtime = (stat: Buffer): number => Number(stat.readBigInt64BE(16))
export const readMtime = (stat: Buffer): number => Number(stat.readBigInt64BE(24))
export const readDataVersion = (stat: Buffer): number => stat.readInt32BE(32)
const readCversion = (stat: Buffer): number => stat.readInt32BE(36)
export const readAclVersion = (stat: Buffer): number => stat.readInt32BE(40)
/**
 * Returns the owning session, or 0. Containers and TTL znodes also give 0, because the API shows them as persistent.
 */
export const readEphemeralOwner = (stat: Buffer): bigint => stat.readBigUInt64BE(44)
export const readChildCount = (stat: Buffer): number => stat.readInt32BE(56)

/**
 * Returns the number of children ever created, which is the next sequential number. The server reports cversion as 2 ×
 * created − children (PrepRequestProcessor.java).
 */
export const readCreatedChildCount = (stat: Buffer): number => (readCversion(stat) + readChildCount(stat)) / 2

const fingerprintBytes = 36

/**
 * Writes and compares fingerprints. A fingerprint is the part of a znode's stat that changes with its data, ACL or list
 * of children.
 */
export const znodeStatFingerprintHelpers = {
  bytes: fingerprintBytes,
  write(stat: Buffer, into: Buffer, at: number): void {
    stat.copy(into, at, 0, 16)
    stat.copy(into, at + 16, 32, 44)
    stat.copy(into, at + 28, 60, 68)
  },
  same(stat: Buffer, kept: Buffer, at: number): boolean {
    return (
      stat.compare(kept, at, at + 16, 0, 16) === 0 &&
      stat.compare(kept, at + 16, at + 28, 32, 44) === 0 &&
      stat.compare(kept, at + 28, at + 36, 60, 68) === 0
    )
  },
}

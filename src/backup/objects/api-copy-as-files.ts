// Turns a copy through ZooKeeper's API into a snapshot, so that what compares, inspects and drills files reads it too.

import { parseZnodeApiDump } from '../../clients/zookeeper/walk/read-znodes.ts'
import { maxZxid } from '../../formats/zookeeper/choose-files.ts'
import type { ZookeeperDataFiles } from '../../formats/zookeeper/data-files.ts'
import { SnapshotBuilder } from '../../formats/zookeeper/write-snapshot.ts'

export interface ApiCopyAsFiles {
  /** One snapshot, held in memory, and no log. */
  readonly files: ZookeeperDataFiles
  /** The zxid at which the copy is exact. If it is not exact, the newest zxid in it. */
  readonly zxid: bigint
  readonly znodes: number
  readonly claim: string
}

/** @throws DamagedZnodeDumpError */
export async function convertApiCopyToFiles(plaintext: AsyncIterable<Uint8Array>): Promise<ApiCopyAsFiles> {
  const snapshot = new SnapshotBuilder()
  let newestZxid = 0n
  const header = await parseZnodeApiDump(plaintext, ({ path, data, acl, createdCount }, stat) => {
    const czxid = BigInt(stat.czxid)
    const mzxid = BigInt(stat.mzxid)
    const pzxid = BigInt(stat.pzxid)
    // A server marks /zookeeper/config with -1, which is printed without its sign.
    for (const zxid of [czxid, mzxid, pzxid]) newestZxid = maxZxid(newestZxid, BigInt.asIntN(64, zxid))
    const ephemeralOwner = BigInt(stat.ephemeralOwner)
    snapshot.add(path === '/' ? '' : path, {
      ...stat,
      data,
      acl,
      czxid,
      mzxid,
      pzxid,
      ephemeralOwner,
      cversion: createdCount,
    })
  })
  const zxid = maxZxid(newestZxid, BigInt(header.zxid ?? 0))
  const chunks = [...snapshot.encode()]
  const files = {
    names: [`snapshot.${zxid.toString(16)}`],
    async *open() {
      yield* chunks
    },
  }
  return { files, zxid, znodes: header.znodes, claim: header.claim }
}

export const inexactApiCopyText = 'was copied through the API while it changed, and is not proven to be one state'

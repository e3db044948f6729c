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
export async function convertApiCopyToFiles(apiDumpStream: AsyncIterable<Uint8Array>): Promise<ApiCopyAsFiles> {
  const snapshotBuilder = new SnapshotBuilder()
  let newestZxid = 0n
  const dumpHeader = await parseZnodeApiDump(apiDumpStream, ({ path, data, acl, createdCount }, znodeStat) => {
    const czxid = BigInt(znodeStat.czxid)
    const mzxid = BigInt(znodeStat.mzxid)
    const pzxid = BigInt(znodeStat.pzxid)
    // A server marks /zookeeper/config with -1, which is printed without its sign.
    for (const statZxid of [czxid, mzxid, pzxid]) newestZxid = maxZxid(newestZxid, BigInt.asIntN(64, statZxid))
    const ephemeralOwner = BigInt(znodeStat.ephemeralOwner)
    snapshotBuilder.add(path === '/' ? '' : path, {
      ...znodeStat,
      data,
      acl,
      czxid,
      mzxid,
      pzxid,
      ephemeralOwner,
      cversion: createdCount,
    })
  })
  const snapshotZxid = maxZxid(newestZxid, BigInt(dumpHeader.zxid ?? 0))
  const snapshotChunks = [...snapshotBuilder.encode()]
  const inMemorySnapshotFiles = {
    names: [`snapshot.${snapshotZxid.toString(16)}`],
    async *open() {
      yield* snapshotChunks
    },
  }
  return { files: inMemorySnapshotFiles, zxid: snapshotZxid, znodes: dumpHeader.znodes, claim: dumpHeader.claim }
}

export const inexactApiCopyText = 'was copied through the API while it changed, and is not proven to be one state'

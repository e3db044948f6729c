// Reads the size of ZooKeeper's tree from a backup's manifest.
import { formatHex } from '../formats/zookeeper/damage.ts'
import type { AssessedBackup } from '../store/catalog.ts'
import { getBackupZxid } from '../store/order.ts'
import { getBackupZnodeCount } from '../store/shrunk.ts'

export interface ZnodeTreeSize {
  readonly znodes?: number | undefined
  /** The last zxid, in hexadecimal with `0x`. */
  readonly zxid?: string | undefined
}

export interface BackedUpZnodeTreeSize extends ZnodeTreeSize {
  readonly backup: string
  readonly finished: string
}

export function getBackedUpZnodeTreeSize({ backup, finished, manifest }: AssessedBackup): BackedUpZnodeTreeSize {
  const zxid = getBackupZxid(manifest)
  return {
    backup,
    finished,
    znodes: getBackupZnodeCount(manifest),
    zxid: zxid === undefined ? undefined : formatHex(zxid),
  }
}

// Reads the size of ZooKeeper's tree from a backup's manifest.
import { hex } from '../formats/zookeeper/damage.ts'
import type { AssessedBackup } from '../store/catalog.ts'
import { zxidIn } from '../store/order.ts'
import { znodesIn } from '../store/shrunk.ts'

export interface TreeSize {
  readonly znodes?: number | undefined
  /** The last zxid, in hexadecimal with `0x`. */
  readonly zxid?: string | undefined
}

export interface BackedUpTree extends TreeSize {
  readonly backup: string
  readonly finished: string
}

export function backedUpTree({ backup, finished, manifest }: AssessedBackup): BackedUpTree {
  const zxid = zxidIn(manifest)
  return { backup, finished, znodes: znodesIn(manifest), zxid: zxid === undefined ? undefined : hex(zxid) }
}

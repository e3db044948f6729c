// What a restore of all of ZooKeeper asks of the cluster that it restores into.
import type { RestoreZookeeperOptions } from '../../../../runbooks/restore-zookeeper.ts'
import type { Marks } from '../../../formats/zookeeper/image.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'

export interface RestoreTarget {
  /** @param running the version of its servers, if one serves */
  marks(running: string | undefined): Marks
  /** What the restore means for it and its clients. */
  readonly notes: readonly string[]
  runbook(options: Omit<RestoreZookeeperOptions, 'version'>): DcosPlan
}

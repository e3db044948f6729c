// The parts of a full ZooKeeper restore that depend on the kind of cluster.
import type { RestoreZookeeperOptions } from '../../../../runbooks/restore-zookeeper.ts'
import type { SupportedZnodeKinds } from '../../../formats/zookeeper/image.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'

export interface ZookeeperRestoreTarget {
  /**
   * Returns which special znode types (containers, TTL) the servers support.
   * @param running the servers' version, if one is serving
   */
  marks(running: string | undefined): SupportedZnodeKinds
  /** Notes on how the restore affects the cluster and its clients. */
  readonly notes: readonly string[]
  runbook(options: Omit<RestoreZookeeperOptions, 'version'>): DcosPlan
}

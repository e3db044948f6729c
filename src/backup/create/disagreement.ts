// Reads from a manifest whether ZooKeeper members had different data during the backup.
import { hasObjectKind, type Manifest } from '../../store/manifest.ts'
import { lacksZookeeperMajority } from '../../store/restorable.ts'

export interface ZookeeperDataDisagreement {
  /** Whether the backup has the data of a majority. */
  readonly hasMajority: boolean
  /** The members whose data differs from the majority's. */
  readonly oddMembers: readonly string[]
}

export function findZookeeperDisagreementInManifest(manifest: Manifest): ZookeeperDataDisagreement | undefined {
  const oddMembers = manifest.objects.flatMap(object =>
    hasObjectKind(object, 'zookeeper-files') || hasObjectKind(object, 'zookeeper-znodes')
      ? (object.content.oddMembers ?? [])
      : [],
  )
  const hasMajority = !lacksZookeeperMajority(manifest)
  return hasMajority && oddMembers.length === 0 ? undefined : { hasMajority, oddMembers }
}

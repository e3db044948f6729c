// Reads from a manifest whether ZooKeeper members had different data during the backup.
import { hasKind, type Manifest } from '../../store/manifest.ts'
import { lacksMajority } from '../../store/restorable.ts'

export interface Disagreement {
  /** Whether the backup has the data of a majority. */
  readonly hasMajority: boolean
  /** The members whose data differs from the majority's. */
  readonly oddMembers: readonly string[]
}

export function findDisagreement(manifest: Manifest): Disagreement | undefined {
  const oddMembers = manifest.objects.flatMap(object =>
    hasKind(object, 'zookeeper-files') || hasKind(object, 'zookeeper-znodes') ? (object.content.oddMembers ?? []) : [],
  )
  const hasMajority = !lacksMajority(manifest)
  return hasMajority && oddMembers.length === 0 ? undefined : { hasMajority, oddMembers }
}

// What a backup has recorded about ZooKeeper members that had different data.
import { hasKind, type Manifest } from '../../store/manifest.ts'
import { lacksMajority } from '../../store/restorable.ts'

export interface Disagreement {
  /** Whether the backup has the data of a majority. */
  readonly hasMajority: boolean
  /** Those that differ from the majority. */
  readonly oddMembers: readonly string[]
}

export function findDisagreement(manifest: Manifest): Disagreement | undefined {
  const oddMembers = manifest.objects.flatMap(object =>
    hasKind(object, 'zookeeper-files') || hasKind(object, 'zookeeper-znodes') ? (object.content.oddMembers ?? []) : [],
  )
  const hasMajority = !lacksMajority(manifest)
  return hasMajority && oddMembers.length === 0 ? undefined : { hasMajority, oddMembers }
}

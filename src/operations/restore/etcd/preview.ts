// Describes what a restore of etcd would change. Values are compared, but never shown. Pure.
import { formatCount } from '../../../base/text/format-list.ts'
import type { EtcdSnapshotSummary } from '../../../formats/etcd/snapshot.ts'
import { compareByName, describeNamedDifferences } from '../compare-by-name.ts'
import type { LiveEtcdRange } from './live-etcd.ts'

/** The running etcd. `keys` is missing if there are too many to compare. */
export type CurrentEtcd =
  | (Pick<LiveEtcdRange, 'revision' | 'count'> & Partial<Pick<LiveEtcdRange, 'keys'>>)
  | { readonly why: string }

export function previewEtcdRestore(
  taken: string,
  backup: Pick<EtcdSnapshotSummary, 'revision' | 'keys'>,
  current: CurrentEtcd,
): readonly string[] {
  const restored = `The snapshot is from ${taken}: ${formatCount(backup.keys.size, 'key')} at revision ${backup.revision}. Everything written to etcd since then is lost.`
  if ('why' in current)
    return [restored, `The current etcd can't be read (${current.why}), so the differences are unknown.`]
  const isSame = (a: Uint8Array, b: Uint8Array) => Buffer.compare(a, b) === 0
  return [
    restored,
    `etcd now has ${formatCount(current.count, 'key')} at revision ${current.revision}.`,
    ...(current.keys
      ? describeNamedDifferences(compareByName(backup.keys, current.keys, isSame), 'key')
      : ['They could not be read at once, so the differences are unknown.']),
  ]
}

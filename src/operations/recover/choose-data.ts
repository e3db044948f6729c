// Decides where each kind of data comes from: the newest survivor, or the backup. Pure.
import { formatFullList } from '../../base/text/format.ts'
import type { NodeName } from '../../plan/types.ts'

/** A copy of one kind of data. `position` is ZooKeeper's zxid, the end of the registry's log, or etcd's revision. */
export interface Positioned {
  readonly position: bigint
}

export type DataOnMaster<D extends Positioned> = { readonly node: NodeName } & (
  | { readonly data: D }
  /** `isUnread` if the reading has failed, so that the data may well be intact. */
  | { readonly why: string; readonly isUnread?: boolean }
)

export const isUnread = (copy: DataOnMaster<Positioned> | undefined): copy is DataOnMaster<never> & { why: string } =>
  copy !== undefined && 'why' in copy && copy.isUnread === true

export type DataChoice<D extends Positioned> =
  | {
      readonly origin: 'survivors'
      /** The masters whose data is at least as new as the backup's, the newest first. */
      readonly nodes: readonly [NodeName, ...NodeName[]]
      readonly data: D
      readonly unreadable: string | undefined
    }
  | {
      readonly origin: 'backup'
      /** Set if masters have data that may be newer, but can't be read. */
      readonly unreadable: string | undefined
    }

/**
 * @param copies the data of this cluster that masters still have
 * @param backupPosition the backup's position, or undefined if it lacks this kind
 */
export function chooseData<D extends Positioned>(
  copies: readonly DataOnMaster<D>[],
  backupPosition: bigint | undefined,
): DataChoice<D> {
  const failureTexts = copies.flatMap(copy => ('why' in copy ? [`${copy.node} (${copy.why.replace(/\.$/, '')})`] : []))
  const unreadable = failureTexts.length > 0 ? formatFullList(failureTexts) : undefined
  const [newest, ...older] = copies
    .flatMap(copy => ('data' in copy && copy.data.position >= (backupPosition ?? 0n) ? [copy] : []))
    .toSorted((a, b) => Number(b.data.position - a.data.position))
  if (!newest) return { origin: 'backup', unreadable }
  return { origin: 'survivors', nodes: [newest.node, ...older.map(({ node }) => node)], data: newest.data, unreadable }
}

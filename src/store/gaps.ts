// Determines what the cluster had and a backup lacks. Pure.
import { withoutLineBreaks } from '../base/line-breaks.ts'
import { formatFullList } from '../base/text/format.ts'
import type { ComponentAbsentFromBackup } from '../plan/facts/facts.ts'
import type { Manifest } from './manifest.ts'

/**
 * The entry in the manifest's `absent` list for a backup through ZooKeeper's API. Clients see no owner on container and
 * TTL znodes (apache/zookeeper `EphemeralType.java`).
 */
export const apiBackupLacksContainerAndTtlNote: ComponentAbsentFromBackup = {
  what: 'which znodes are containers or have a TTL',
  why: "ZooKeeper's API shows them like persistent ones",
  kind: 'not-asked-for',
}

type Absent = Manifest['absent']

/** Returns the gaps, plus the objects that were left out because nobody asked for them. */
export const getFailedAndExcludedComponents = ({ absent }: Pick<Manifest, 'absent'>): Absent =>
  absent.filter(({ kind }) => kind !== 'not-needed')

/** Returns the objects that should have been copied but were not. */
export const getComponentsThatFailedToCopy = (manifest: Pick<Manifest, 'absent'>): Absent =>
  getFailedAndExcludedComponents(manifest).filter(({ kind }) => kind !== 'not-asked-for')

export const lacksMasterFiles = ({ absent }: Pick<Manifest, 'absent'>): boolean =>
  absent.some(({ kind }) => kind === 'master-files')

/** Returns one sentence for each reason why objects are missing. */
export const describeBackupGaps = (manifest: Pick<Manifest, 'backup' | 'absent'>): readonly string[] =>
  [...Map.groupBy(getComponentsThatFailedToCopy(manifest), ({ why }) => why.replace(/\.$/, ''))].map(([reason, gaps]) =>
    withoutLineBreaks(`${manifest.backup} lacks ${formatFullList(gaps.map(({ what }) => what))}: ${reason}.`),
  )

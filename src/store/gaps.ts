// Determines what the cluster had and a backup lacks. Pure.
import { withoutLineBreaks } from '../base/line-breaks.ts'
import { formatFullList } from '../base/text/format.ts'
import type { ComponentAbsentFromBackup } from '../plan/facts/facts.ts'
import { componentNotInstalledReason, genconfServeLabel, noBootstrapHostReason } from '../plan/facts/omissions.ts'
import type { Manifest } from './manifest.ts'

/**
 * The entry in the manifest's `absent` list for a backup through ZooKeeper's API. Clients see no owner on container and
 * TTL znodes (apache/zookeeper `EphemeralType.java`).
 */
export const apiBackupLacksContainerAndTtlNote: ComponentAbsentFromBackup = {
  what: 'which znodes are containers or have a TTL',
  why: "ZooKeeper's API shows them like persistent ones",
}

/**
 * Why a backup lacks something. `not-needed`: the cluster has no such thing, or it can be generated. `not-asked-for`:
 * the cluster file or `--way` excluded it.
 */
type OmissionKind = 'not-needed' | 'not-asked-for' | 'master-files' | 'failed'

/**
 * Classifies an omission by its wording, which nothing else reads. The wording is part of the format, because released
 * versions reject a manifest with a new field.
 */
function kindOf({ what: component, why }: ComponentAbsentFromBackup): OmissionKind {
  if (why.startsWith(componentNotInstalledReason) || component === genconfServeLabel) return 'not-needed'
  if (why === noBootstrapHostReason || component === apiBackupLacksContainerAndTtlNote.what) return 'not-asked-for'
  return component.startsWith('files of ') ? 'master-files' : 'failed'
}

type WithAbsent = Pick<Manifest, 'absent'>

const omitted = ({ absent }: WithAbsent, ...causes: readonly OmissionKind[]): readonly ComponentAbsentFromBackup[] =>
  absent.filter(absentComponent => causes.includes(kindOf(absentComponent)))

/** Returns the objects that should have been copied but were not. */
export const getComponentsThatFailedToCopy = (manifest: WithAbsent): readonly ComponentAbsentFromBackup[] =>
  omitted(manifest, 'failed', 'master-files')

/** Returns the gaps, plus the objects that were left out because nobody asked for them. */
export const getFailedAndExcludedComponents = (manifest: WithAbsent): readonly ComponentAbsentFromBackup[] =>
  omitted(manifest, 'failed', 'master-files', 'not-asked-for')

export const lacksMasterFiles = (manifest: WithAbsent): boolean => omitted(manifest, 'master-files').length > 0

/** Returns one sentence for each reason why objects are missing. */
export const describeBackupGaps = (manifest: Pick<Manifest, 'backup' | 'absent'>): readonly string[] =>
  [...Map.groupBy(getComponentsThatFailedToCopy(manifest), ({ why }) => why.replace(/\.$/, ''))].map(([reason, gaps]) =>
    withoutLineBreaks(`${manifest.backup} lacks ${formatFullList(gaps.map(({ what }) => what))}: ${reason}.`),
  )

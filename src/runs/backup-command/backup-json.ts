// Builds the output of `backup --json`. Each field that the manual promises is named here.

import { hasObjectKind, type Manifest } from '../../store/manifest.ts'
import { lacksZookeeperMajority } from '../../store/restorable.ts'
import type { RunOutcomeJson } from '../reports/format-run.ts'
import type { EndedBackup } from './back-up.ts'

export function toBackupJson(
  runJson: RunOutcomeJson,
  { result, backup }: EndedBackup,
  warnings: readonly string[],
  notes: readonly string[],
) {
  return {
    ...runJson,
    notes: notes.length > 0 ? [...(runJson.notes ?? []), ...notes] : runJson.notes,
    store: result.stores.used,
    backupWarnings: warnings,
    losses: backup?.losses ?? [],
    disagreement: backup && findZookeeperDisagreementInManifest(backup.manifest),
  }
}

interface ZookeeperDataDisagreement {
  /** Whether the backup has the data of a majority. */
  readonly hasMajority: boolean
  /** The members whose data differs from the majority's. */
  readonly oddMembers: readonly string[]
}

function findZookeeperDisagreementInManifest(manifest: Manifest): ZookeeperDataDisagreement | undefined {
  const divergedMemberNames = manifest.objects.flatMap(backupObject =>
    hasObjectKind(backupObject, 'zookeeper-files') || hasObjectKind(backupObject, 'zookeeper-znodes')
      ? (backupObject.content.oddMembers ?? [])
      : [],
  )
  const hasMajority = !lacksZookeeperMajority(manifest)
  return hasMajority && divergedMemberNames.length === 0 ? undefined : { hasMajority, oddMembers: divergedMemberNames }
}

// Builds the plan that deletes backups that no retention rule keeps, and the partial files of interrupted backups.
import type { RetentionRules } from '../src/plan/actions/backup.ts'
import { nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { type Note, noUndoNote, toPlanNotes } from '../src/plan/notes.ts'

export interface PruneBackupsPlanOptions {
  readonly cluster: DcosPlan['cluster']
  /** The store's location for display: `s3://bucket/prefix` or a path. */
  readonly store: string
  readonly rules: RetentionRules
  /** The backups to delete, oldest first, so that an interrupted prune has deleted the oldest. */
  readonly remove: readonly { readonly backup: string; readonly reason: string }[]
  readonly leftovers: readonly { readonly backupName: string; readonly description: string }[]
  /** The keys of unfinished uploads that don't belong to an incomplete backup. */
  readonly uploads: readonly string[]
  /** The age in seconds after which the partial files of an interrupted backup are deleted. */
  readonly leftoversAfterSeconds: number
  /** Notes that explain which backups are kept, and why. */
  readonly notes: readonly Note[]
}

export function buildPruneBackupsPlan(options: PruneBackupsPlanOptions): DcosPlan {
  const { cluster, store, rules, remove, leftovers, uploads, leftoversAfterSeconds: leftoverSeconds, notes } = options
  const cancelUploadsStep = step('uploads', 'Cancel unfinished uploads', {
    type: 'discard-uploads',
    store,
    keys: uploads,
    olderThan: leftoverSeconds,
  })
  return {
    format: 1,
    runbook: 'prune',
    lock: 'none',
    onFailure: 'end',
    cluster,
    title: `Prune the backups of ${cluster.name} in ${store}`,
    notes: toPlanNotes([...notes, noUndoNote]),
    accepted: [],
    stages: nonEmptyStages(
      stage(
        'remove',
        'Delete the backups that no rule keeps',
        remove.map(({ backup: backupName, reason }) =>
          step(backupName, `Delete ${backupName}`, { type: 'remove-backup', store, backup: backupName, rules, reason }),
        ),
      ),
      stage('clear', 'Delete leftovers of interrupted backups', [
        ...leftovers.map(({ backupName, description: remains }) =>
          step(backupName, `Delete what is left of ${backupName}: ${remains}`, {
            type: 'remove-leftover',
            store,
            backup: backupName,
            olderThan: leftoverSeconds,
          }),
        ),
        ...(uploads.length === 0 ? [] : [cancelUploadsStep]),
      ]),
    ),
  }
}

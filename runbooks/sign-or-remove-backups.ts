// Signs or removes backups that the operator names, and records the reason.

import type { PinnedBackupReference, RemovalImpact } from '../src/plan/actions/backup.ts'
import { nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { noUndoNote } from '../src/plan/notes.ts'
import { withExtent } from '../src/plan/risks.ts'

interface CommonOptions {
  readonly cluster: DcosPlan['cluster']
  readonly store: string
  readonly user: string
  readonly reason: string
}

export type SignOrRemoveBackupOptions = CommonOptions & PinnedBackupReference
type Backup = Omit<PinnedBackupReference, 'store'> & { readonly impact?: RemovalImpact }

export const buildSignOneBackupPlan = (options: SignOrRemoveBackupOptions): DcosPlan =>
  buildSignSeveralBackupsPlan(options, [options])
export const buildSignSeveralBackupsPlan = (options: CommonOptions, backups: readonly Backup[]): DcosPlan =>
  buildPlan(options, backups, 'sign-backup', 'Sign')
export const buildRemoveBackupPlan = (options: SignOrRemoveBackupOptions & Backup): DcosPlan =>
  buildPlan(options, [options], 'remove-named-backup', 'Remove')

function buildPlan(
  { cluster, store, user, reason }: CommonOptions,
  backups: readonly Backup[],
  act: 'sign-backup' | 'remove-named-backup',
  verb: string,
): DcosPlan {
  const operatorReasonRecord = withExtent({ what: act, by: user, reason }, { extent: backups.length })
  const stageTitle = `${verb} ${backups.length === 1 ? backups[0]?.backup : `${backups.length} backups`}`
  return {
    format: 1,
    runbook: act,
    lock: 'none',
    onFailure: 'end',
    cluster,
    title: `${stageTitle} of ${cluster.name} in ${store}`,
    notes: act === 'remove-named-backup' ? [noUndoNote] : [],
    accepted: [operatorReasonRecord],
    stages: nonEmptyStages(
      stage(
        'backup',
        stageTitle,
        backups.map(({ backup, manifest, impact }) =>
          step(backup, `${verb} ${backup}`, { type: act, store, backup, manifest, ...(impact && { impact }) }),
        ),
      ),
    ),
  }
}

// Signs or removes backups that the operator names, and records the reason.

import type { NamedBackup } from '../src/plan/actions.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { Acceptance } from '../src/plan/types.ts'
import { stage, stages, step } from '../src/plan/words.ts'

interface Common {
  readonly cluster: { readonly name: string; readonly id: string }
  readonly store: string
  readonly by: string
  readonly reason: string
}

export type OneBackupOptions = Common & NamedBackup
type Backup = Omit<NamedBackup, 'store'>

export const signBackupPlan = (options: OneBackupOptions): DcosPlan => signBackupsPlan(options, [options])
export const signBackupsPlan = (options: Common, backups: readonly Backup[]): DcosPlan =>
  planOf(options, backups, 'sign-backup', 'Sign')
export const removeBackupPlan = (options: OneBackupOptions): DcosPlan =>
  planOf(options, [options], 'remove-named-backup', 'Remove')

function planOf(
  { cluster, store, by, reason }: Common,
  backups: readonly Backup[],
  act: 'sign-backup' | 'remove-named-backup',
  verb: string,
): DcosPlan {
  const accepted: Acceptance = { what: act, by, reason }
  const title = `${verb} ${backups.length === 1 ? backups[0]?.backup : `${backups.length} backups`}`
  return {
    format: 1,
    runbook: act,
    lock: 'none',
    onFailure: 'end',
    cluster,
    title: `${title} of ${cluster.name} in ${store}`,
    notes: [],
    accepted: [accepted],
    stages: stages(
      stage(
        'backup',
        title,
        backups.map(({ backup, manifest }) => step(backup, `${verb} ${backup}`, { do: act, store, backup, manifest })),
      ),
    ),
  }
}

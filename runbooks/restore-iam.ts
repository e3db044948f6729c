// Restores the IAM database through one master, and makes every master use it.

import type { PinnedBackupObject } from '../src/plan/actions/backup.ts'
import type { Action } from '../src/plan/actions.ts'
import { gate, nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { toPlanNotes } from '../src/plan/notes.ts'
import type { Gate, NodeName, Step } from '../src/plan/types.ts'
import { type BasePlanOptions, resumablePlanFields } from './common.ts'
import type { ReplaceMasterDataOptions } from './restore-zookeeper.ts'

interface RestoreIamPartsOptions extends Pick<ReplaceMasterDataOptions, 'masters' | 'timeouts'> {
  /** The master that saves and loads the database. */
  readonly node: NodeName
  readonly source: PinnedBackupObject
  /** True if the current database can't be dumped. */
  readonly skipsDump?: boolean
}

export type RestoreIamOptions = RestoreIamPartsOptions & BasePlanOptions

export function buildRestoreIamPlan(options: RestoreIamOptions): DcosPlan {
  const { cluster, source, notes, accepted } = options
  return {
    ...resumablePlanFields('restore-iam', cluster),
    title: `Restore the IAM database of ${cluster.name} from ${source.backup}`,
    notes: toPlanNotes(notes),
    accepted,
    stages: nonEmptyStages(stage('iam', 'Restore the IAM database', buildRestoreIamParts(options))),
  }
}

/** Returns the parts of one stage. The first gate waits, because a new cluster needs a while to create the database. */
export function buildRestoreIamParts(options: RestoreIamPartsOptions): readonly (Step<Action> | Gate<Check>)[] {
  const { masters, node, source, skipsDump, timeouts } = options
  const saveDatabaseParts = [
    gate('answers', `The IAM database answers on ${node}`, { type: 'iam-answers', node }, timeouts.master),
    step('save', `Save the current database on ${node}`, { type: 'save-iam', node }),
  ]
  return [
    ...(skipsDump ? [] : saveDatabaseParts),
    step('restore', `Load the backup's database on ${node}`, {
      type: 'restore-iam',
      node,
      source,
      ...(skipsDump && { unsaved: skipsDump }),
    }),
    gate(
      'restored',
      'The database has the rows of the backup',
      { type: 'iam-restored', node, source },
      timeouts.cluster,
    ),
    ...masters.map(master =>
      step(`${master}/reload`, `Restart Bouncer and Admin Router on ${master}`, { type: 'reload-iam', node: master }),
    ),
  ]
}

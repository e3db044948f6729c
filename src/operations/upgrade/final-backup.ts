// Ends a rollout that ends tasks with a backup, since a restore of an older one would end their replacements.

import { copyBackupSteps } from '../../../runbooks/upgrade.ts'
import { addSigningKeyNoteToPlan } from '../../backup/create/signature-notes.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { listCopyStoreNames } from '../../cluster/context/stores.ts'
import { optionalStep, stage, step } from '../../plan/builders.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { finalBackupStageId } from '../../plan/final-backup.ts'

/** Without a store that opens, the plan stays as it is, and the run's result advises a backup. */
export async function addFinalBackup(ctx: ClusterContext, plan: DcosPlan): Promise<DcosPlan> {
  const store = await ctx.store().catch(() => undefined)
  if (!store) return plan

  const encryption = ctx.file.encryption ?? 'none'
  const action = { type: 'take-second-backup', store: store.where, encryption, isFinal: true } as const
  const backupStage = stage(finalBackupStageId, 'Take a backup that knows the new tasks', [
    optionalStep(step('take', `Back up to ${store.where}`, action)),
    ...copyBackupSteps(listCopyStoreNames(ctx), { takenBy: `${finalBackupStageId}/take` }),
  ])
  return addSigningKeyNoteToPlan(ctx, { ...plan, stages: insertBeforeLastChecks(plan.stages, backupStage) })
}

type Stages = DcosPlan['stages']

/** The backup follows the return of all tasks. The last checks follow the backup, so that they are not old at the end. */
function insertBeforeLastChecks(stages: Stages, backupStage: Stages[number]): Stages {
  const last = stages.at(-1)
  if (!last) return [backupStage]

  const workCount = last.parts.findLastIndex(part => part.kind === 'gate' && part.check.type === 'tasks-return') + 1
  if (workCount === 0) return stages.toSpliced(-1, 0, backupStage)
  const work = { ...last, parts: last.parts.slice(0, workCount) }
  const checks = { id: 'last-checks', title: 'Check the cluster', parts: last.parts.slice(workCount) }
  return stages.toSpliced(-1, 1, work, backupStage, checks)
}

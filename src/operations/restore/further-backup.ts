// A resume must not overwrite what somebody has written since the run's backup, unless another backup has it.

import { randomBytes } from 'node:crypto'
import { errorMessage } from '../../base/errors.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { openStoreNamedInPlan } from '../../cluster/context/planned-store.ts'
import { getSkewCorrectedBackupTime } from '../../cluster/discovery/store/backup-time.ts'
import type { StepContext } from '../../engine/ports.ts'
import { createRunName } from '../../engine/runs.ts'
import type { RunState } from '../../engine/state.ts'
import { listSteps } from '../../plan/types.ts'
import { getNameOfBackupBeforeRestore } from '../../store/manifest.ts'
import { readManifest } from '../../store/read-manifest.ts'
import { getBackupZxid } from '../../store/restorable.ts'
import { findBackupBeforeRestore, findBackupFirst, takeBackupBeforeChange } from './way-back.ts'

/** The step that restores journals the names of all further backups as one text. */
const parseNames = (recorded: string | undefined): readonly string[] => recorded?.split(' ') ?? []

/**
 * Takes a further backup if the run was resumed, and would now replace something that its last backup lacks.
 * @param replacesWritesAfter says whether the step would replace what was written after that zxid
 */
export async function backUpLaterWrites(
  ctx: ClusterContext,
  stepContext: StepContext,
  replacesWritesAfter: (zxid: bigint) => Promise<boolean>,
): Promise<void> {
  const { plan, steps, drivers = [] } = stepContext.getRunInfo()
  const first = plan && findBackupFirst(plan)
  if (!first?.action.back || drivers.length < 2 || steps?.get(first.id)?.is !== 'finished') return

  const earlierNames = parseNames(stepContext.nameOf(stepContext.part))
  const lastName = earlierNames.at(-1) ?? getNameOfBackupBeforeRestore(stepContext.run)
  // Without the last backup, nothing that the step replaces is known to be in one.
  const savedZxid = await readBackupZxid(ctx, first.action.store, lastName).catch(() => undefined)
  if (!(await replacesWritesAfter(savedZxid ?? -1n))) return

  const time = await getSkewCorrectedBackupTime(ctx)
  const name = getNameOfBackupBeforeRestore(createRunName(time, randomBytes(2).toString('hex')))
  stepContext.log('somebody has written there since the backup, so another one is taken', 'milestone')
  try {
    await takeBackupBeforeChange(first.action, ctx, stepContext, name)
  } catch (error) {
    if (!first.optional || stepContext.signal.aborted) throw error
    return stepContext.log(`What was written during the pause is in no backup: ${errorMessage(error)}`, 'warning')
  }
  await stepContext.recordName([...earlierNames, name].join(' '))
}

async function readBackupZxid(ctx: ClusterContext, storeAddress: string, backup: string): Promise<bigint | undefined> {
  const read = await readManifest(await openStoreNamedInPlan(ctx, storeAddress), ctx.file.cluster.name, backup)
  return 'manifest' in read ? getBackupZxid(read.manifest) : undefined
}

/** Returns what the report of a run says about its further backups. */
export function describeFurtherBackups(state: RunState): readonly Suggestion[] {
  const first = findBackupBeforeRestore(state)
  const restoreStep = listSteps(state.plan).find(({ action }) => action.type === 'restore-subtree')
  if (!first?.back || !restoreStep) return []

  return parseNames(state.names.get(restoreStep.id)).map(
    name =>
      suggest`${name} has what was written there during a pause. Compare it:  dcosctl backup diff ${first.backup} ${name} ${first.flags}`,
  )
}

// Runs `dcosctl restore`, from a backup or from a saved plan.

import { describeLastBackupsBeforeChange } from '../backup/diff/earlier-states.ts'
import { findStoreThatHasBackup } from '../backup/read/locate-backup.ts'
import { DcosctlError, errorMessage } from '../base/errors.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import type { ConfigFlag } from '../cli/load-config.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { mainStoreName } from '../cluster/config/schema.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { getContextForStore, listStoreNames, withStoreTimeLimit } from '../cluster/context/stores.ts'
import { isTransientOutage } from '../cluster/discovery/outage.ts'
import { refuseIfSettingsChanged } from '../cluster/discovery/zookeeper/changed-settings.ts'
import { refuseWhileRunIsActiveOrPaused } from '../cluster/lock/session.ts'
import { addNextReleaseWarnings } from '../operations/members/next-release/plan-notes.ts'
import { parseOnlyFlag } from '../operations/restore/options.ts'
import { planRestore, type RestoreFlags } from '../operations/restore/plan-restore.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { addNotes } from '../plan/notes.ts'
import { type PlanRunFlags, showOrRunPlan } from '../runs/plan-and-run.ts'
import { planOrRefuseOnce } from '../runs/refuse-once.ts'
import { readSavedPlanForCommand, replanAndCompare } from '../runs/saved-plan.ts'
import { retryAfterReleasingStaleLock } from '../runs/stale-locks.ts'
import { daysKeptAfterRestore, recordBackupUsedForRestore } from '../store/restored.ts'

/** Plans a restore, then shows or runs it. */
export async function runRestore(
  command: BaseCommand,
  source: string | undefined,
  flags: RestoreFlags & PlanRunFlags & ConfigFlag,
  typedFlagNames: readonly string[],
): ReturnType<typeof showOrRunPlan> {
  const savedPlan = source?.endsWith('.json') && (await readSavedPlanForCommand(source, 'restore', typedFlagNames))
  return withCluster(flags, async ctx => {
    // Planning would fail less clearly, as for lack of a leader.
    await refuseIfSettingsChanged(ctx)
    const isOwn = !savedPlan && flags.from === undefined
    const foundIn = isOwn && source !== undefined ? await findStoreThatHasBackup(ctx, source, flags.store) : undefined
    const backupName = foundIn?.backup ?? source
    const restoreFlags = { ...flags, store: foundIn?.store ?? flags.store }
    const printHint = () =>
      !isOwn || command.jsonEnabled() ? undefined : printEarlierStates(ctx, backupName, restoreFlags, command.printNote)
    const planPromise = savedPlan
      ? replanAndCompare(ctx, savedPlan, undefined, flags['kafka-brokers'])
      : planOrRefuseOnce(ctx.file.cluster.name, restoreFlags, request => planRestore(ctx, backupName, request))
    const restorePlan = await planPromise.catch(async error => {
      if (error instanceof DcosctlError && error.code === 'REFUSED' && !isTransientOutage(error)) await printHint()
      throw error
    })
    const plan = await addNextReleaseWarnings(ctx, restorePlan)
    if (!flags.plan) await retryAfterReleasingStaleLock(ctx, () => refuseWhileRunIsActiveOrPaused(ctx))
    const hasSteps = plan.stages.some(({ parts }) => parts.some(({ kind }) => kind !== 'gate'))
    if (!hasSteps) await printHint()
    const madeFrom = plan.madeFrom
    // Another cluster's store gets no record.
    if (!hasSteps || madeFrom?.command !== 'restore' || madeFrom.backup === null || madeFrom.otherCluster !== undefined)
      return showOrRunPlan(command, ctx, plan, flags)
    return showOrRunRestorePlan(command, ctx, plan, flags, { ...madeFrom, backup: madeFrom.backup })
  })
}

/** Like `showOrRunPlan`, and records in the stores that the run uses the backup. */
export function showOrRunRestorePlan(
  command: BaseCommand,
  ctx: ClusterContext,
  plan: DcosPlan,
  flags: PlanRunFlags,
  { backup, only, store }: { readonly backup: string; readonly only: string; readonly store?: string | undefined },
  beforeRun?: () => Promise<void>,
): ReturnType<typeof showOrRunPlan> {
  const retentionNote = `The store gets a record of this restore, so that prune keeps the backup for ${daysKeptAfterRestore} days.`
  // Failing to write the record is only a warning, because a restore must work with read-only credentials.
  const recordRestore = async (storeName: string) =>
    recordBackupUsedForRestore(await getContextForStore(ctx, storeName).store(), plan.cluster.name, backup, only)
  const recordRestoreInStores = async () => {
    await beforeRun?.()
    await recordRestore(store ?? mainStoreName).catch(error =>
      command.printNote(
        `Warning: prune may delete ${backup}, since its record can't be written: ${errorMessage(error)}`,
      ),
    )
    // Ignore failures in the other stores, which are often the reason for using this one. `backup copy` adds the
    // record to them later.
    const otherStoreNames = listStoreNames(ctx).filter(storeName => storeName !== (store ?? mainStoreName))
    await Promise.allSettled(otherStoreNames.map(name => withStoreTimeLimit(recordRestore(name), otherStoresTimeoutMs)))
  }
  return showOrRunPlan(command, ctx, addNotes(plan, [retentionNote]), flags, recordRestoreInStores)
}

const otherStoresTimeoutMs = 5000

/** Prints a hint about earlier states when the chosen backup has nothing to restore. */
async function printEarlierStates(
  ctx: ClusterContext,
  backup: string | undefined,
  flags: RestoreFlags,
  printNote: (noteText: string) => void,
): Promise<void> {
  const only = flags.only === undefined ? undefined : parseOnlyFlag(flags.only)
  if (backup === undefined || (only?.kind !== 'path' && only?.kind !== 'marathon')) return
  const text = await describeLastBackupsBeforeChange(getContextForStore(ctx, flags.store), backup, only, flags.identity)
  if (text !== '') printNote(`${text}\n`)
}

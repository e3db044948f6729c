// Runs `dcosctl recover`.
import { resolve } from 'node:path'
import { findStoreThatHasBackup } from '../backup/read/locate-backup.ts'
import { DcosctlError, usageError } from '../base/errors.ts'
import { formatFullList } from '../base/text/format.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import { whoami } from '../cli/whoami.ts'
import { changeMasterAddresses } from '../cluster/config/master-addresses.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { type ConfigFlag, loadConfigWithPath } from '../cluster/context/open-store.ts'
import { getContextForStore } from '../cluster/context/stores.ts'
import { refuseIfLockedOnDisks } from '../cluster/lock/disks/disk-lock.ts'
import { isZookeeperStoppedOnMajority, refuseWhileRunIsActiveOrPaused } from '../cluster/lock/session.ts'
import { withClusterFromFile } from '../cluster/open.ts'
import { allowAcceptedMachines, isRecoveryRisk } from '../operations/recover/acceptances.ts'
import { checkBackupForRecovery } from '../operations/recover/check-backup.ts'
import { trustNewMasterHostKeys } from '../operations/recover/identify-masters.ts'
import { addKnownNeeds } from '../operations/recover/missing-flags.ts'
import { planRecovery } from '../operations/recover/plan-recovery.ts'
import { type ApplicationFlags, toApplicationChoices } from '../operations/restore/applications/options.ts'
import { isBackupTrustRisk, loadTrustedBackup } from '../operations/restore/trusted-backup.ts'
import type { AcceptedRisk } from '../plan/types.ts'
import { willPromptForConfirmation } from './confirm.ts'
import type { PlanRunFlags, showOrRunPlan } from './plan-and-run.ts'
import { showOrRunRestorePlan } from './run-restore.ts'
import { retryAfterReleasingStaleLock } from './stale-locks.ts'

export interface RecoverFlags extends PlanRunFlags, ConfigFlag, ApplicationFlags {
  readonly fingerprint?: readonly string[] | undefined
  readonly 'new-address'?: readonly string[] | undefined
  readonly 'script-url'?: string | undefined
  readonly identity?: string | undefined
  readonly store?: string | undefined
  readonly accept?: readonly string[] | undefined
  readonly reason?: string | undefined
}

export async function runRecovery(
  command: BaseCommand,
  named: string,
  flags: RecoverFlags,
): ReturnType<typeof showOrRunPlan> {
  const { accept = [], reason = '' } = flags
  const unknown = accept.find(name => !isRecoveryRisk(name) && !isBackupTrustRisk(name))
  if (unknown !== undefined)
    throw usageError(`There is no risk called ${unknown}.`, 'leave out --accept: the refusal names the risks')
  const acceptable = accept.map(what => ({ what, by: whoami().user, reason }))
  const loaded = await loadConfigWithPath(flags)
  try {
    return await planAndRunRecovery(command, named, flags, loaded, acceptable)
  } catch (error) {
    if (!(error instanceof DcosctlError) || error.missingFlags.length === 0) throw error
    const hasAgeKey = flags.identity !== undefined
    const found = hasAgeKey
      ? undefined
      : await withClusterFromFile(loaded.file, ctx => findBackup(ctx, named, flags, acceptable)).catch(() => undefined)
    const lacksConfirmation = !flags.plan && flags.confirm === undefined && !willPromptForConfirmation(undefined)
    const confirmWith = lacksConfirmation ? loaded.file.cluster.name : undefined
    throw addKnownNeeds(error, { backup: found?.manifest, hasAgeKey, accepted: acceptable, confirmWith })
  }
}

async function findBackup(
  opened: ClusterContext,
  named: string,
  flags: RecoverFlags,
  acceptable: readonly AcceptedRisk[],
) {
  const found = await findStoreThatHasBackup(opened, named, flags.store)
  const store = found?.store ?? flags.store
  const ctx = getContextForStore(opened, store)
  return { ctx, store, ...(await loadTrustedBackup(ctx, found?.backup ?? named, acceptable)) }
}

async function planAndRunRecovery(
  command: BaseCommand,
  named: string,
  flags: RecoverFlags,
  loaded: Awaited<ReturnType<typeof loadConfigWithPath>>,
  acceptable: readonly AcceptedRisk[],
): ReturnType<typeof showOrRunPlan> {
  const identity = flags.identity === undefined ? undefined : resolve(flags.identity)
  const edited = await changeMasterAddresses(loaded, flags['new-address'] ?? [])
  const { file } = edited ?? loaded
  if (!flags.plan) {
    const trusted = await withClusterFromFile(file, ctx => trustNewMasterHostKeys(ctx, flags.fingerprint ?? []))
    for (const [path, nodes] of Map.groupBy(trusted, ({ saved }) => saved?.file))
      if (path) command.printNote(`${path} now knows ${formatFullList(nodes.map(({ node }) => node))}.`)
  }
  return withClusterFromFile(file, async opened => {
    allowAcceptedMachines(opened, acceptable)
    const { ctx, store, manifest, accepted } = await findBackup(opened, named, flags, acceptable)
    const { backup } = manifest
    const checked = await checkBackupForRecovery(ctx, manifest, { identity, store, accepted: acceptable })
    const request = { identity, scriptUrl: flags['script-url'], damaged: checked.damaged, accepted: acceptable }
    const planned = await planRecovery(ctx, manifest, {
      ...request,
      replaced: edited?.replaced,
      forApplications: toApplicationChoices(flags),
    })
    if (!flags.plan) await retryAfterReleasingStaleLock(opened, () => refuseWhileLocked(opened))
    const plan = {
      ...planned,
      notes: [...checked.warnings, ...(edited ? [edited.note] : []), ...planned.notes],
      accepted: [...accepted, ...checked.accepted, ...planned.accepted],
    }
    // The file is written before the run starts, because `run resume` finds the masters by it.
    return showOrRunRestorePlan(command, opened, plan, flags, { backup, only: 'recover', store }, edited?.save)
  })
}

async function refuseWhileLocked(ctx: ClusterContext): Promise<void> {
  await ((await isZookeeperStoppedOnMajority(ctx)) ? refuseIfLockedOnDisks(ctx) : refuseWhileRunIsActiveOrPaused(ctx))
}

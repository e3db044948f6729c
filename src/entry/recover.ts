// Runs `dcosctl recover`.
import { resolve } from 'node:path'
import { findStoreThatHasBackup } from '../backup/read/locate-backup.ts'
import { DcosctlError, nothingChanged, usageError } from '../base/errors.ts'
import { formatFullList } from '../base/text/format.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import { type ConfigFlag, loadConfigWithPath } from '../cli/load-config.ts'
import { withClusterFromFile } from '../cli/open-cluster.ts'
import { changeMasterAddresses } from '../cluster/config/master-addresses.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { getContextForStore } from '../cluster/context/stores.ts'
import { refuseWhileRunIsActiveOrPaused } from '../cluster/lock/session.ts'
import { whoami } from '../cluster/lock/whoami.ts'
import { allowAcceptedMachines, isRecoveryRisk } from '../operations/recover/acceptances.ts'
import { checkBackupForRecovery } from '../operations/recover/check-backup.ts'
import { trustNewMasterHostKeys } from '../operations/recover/identify-masters.ts'
import { addKnownNeeds } from '../operations/recover/missing-flags.ts'
import { planRecovery } from '../operations/recover/plan-recovery.ts'
import { type ApplicationFlags, toApplicationChoices } from '../operations/restore/applications/options.ts'
import { isBackupTrustRisk, loadTrustedBackup } from '../operations/restore/trusted-backup.ts'
import { addNotesFirst } from '../plan/notes.ts'
import type { Acceptance } from '../plan/types.ts'
import { willPromptForConfirmation } from '../runs/confirm.ts'
import type { PlanRunFlags, showOrRunPlan } from '../runs/plan-and-run.ts'
import { retryAfterReleasingStaleLock } from '../runs/stale-locks.ts'
import { showOrRunRestorePlan } from './restore.ts'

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
  const { accept = [], reason: acceptReason = '' } = flags
  const unknownRiskName = accept.find(riskName => !isRecoveryRisk(riskName) && !isBackupTrustRisk(riskName))
  if (unknownRiskName !== undefined)
    throw usageError(`There is no risk called ${unknownRiskName}.`, 'leave out --accept: the refusal names the risks')
  const acceptances = accept.map(riskName => ({ what: riskName, by: whoami().user, reason: acceptReason }))
  const config = await loadConfigWithPath(flags)
  try {
    return await planAndRunRecovery(command, named, flags, config, acceptances)
  } catch (error) {
    if (!(error instanceof DcosctlError) || error.missingFlags.length === 0) throw error
    const hasAgeKey = flags.identity !== undefined
    const foundBackup = hasAgeKey
      ? undefined
      : await withClusterFromFile(config.file, ctx => findBackup(ctx, named, flags, acceptances)).catch(() => undefined)
    const lacksConfirmation = !flags.plan && flags.confirm === undefined && !willPromptForConfirmation(undefined)
    const toType = lacksConfirmation ? config.file.cluster.name : undefined
    throw addKnownNeeds(error, { backup: foundBackup?.manifest, hasAgeKey, accepted: acceptances, confirmWith: toType })
  }
}

async function findBackup(
  baseCtx: ClusterContext,
  backupName: string,
  flags: RecoverFlags,
  acceptedRisks: readonly Acceptance[],
) {
  const backupLocation = await findStoreThatHasBackup(baseCtx, backupName, flags.store)
  const store = backupLocation?.store ?? flags.store
  const ctx = getContextForStore(baseCtx, store)
  return { ctx, store, ...(await loadTrustedBackup(ctx, backupLocation?.backup ?? backupName, acceptedRisks)) }
}

async function planAndRunRecovery(
  cli: BaseCommand,
  backupName: string,
  flags: RecoverFlags,
  loadedClusterConfig: Awaited<ReturnType<typeof loadConfigWithPath>>,
  acceptedRisks: readonly Acceptance[],
): ReturnType<typeof showOrRunPlan> {
  const identity = flags.identity === undefined ? undefined : resolve(flags.identity)
  const addressEdit = await changeMasterAddresses(loadedClusterConfig, flags['new-address'] ?? [])
  const { file } = addressEdit ?? loadedClusterConfig
  const hostKeyTrustResults = flags.plan
    ? []
    : await withClusterFromFile(file, ctx => trustNewMasterHostKeys(ctx, flags.fingerprint ?? []))
  for (const [hostsPath, trustedKeys] of Map.groupBy(hostKeyTrustResults, ({ saved }) => saved?.file))
    if (hostsPath) cli.printNote(`${hostsPath} now knows ${formatFullList(trustedKeys.map(({ node }) => node))}.`)
  return withClusterFromFile(file, async mainCtx => {
    allowAcceptedMachines(mainCtx, acceptedRisks)
    const { ctx, store, manifest, accepted: trustRisks } = await findBackup(mainCtx, backupName, flags, acceptedRisks)
    const { backup } = manifest
    const backupCheck = await checkBackupForRecovery(ctx, manifest, {
      identity,
      store,
      accepted: acceptedRisks,
      isLatest: backupName === 'latest',
    })
    const request = { identity, scriptUrl: flags['script-url'], damaged: backupCheck.damaged, accepted: acceptedRisks }
    const recoveryPlan = await planRecovery(ctx, manifest, {
      ...request,
      oldAddresses: addressEdit?.oldAddresses,
      applicationChoices: toApplicationChoices(flags),
    })
    if (!flags.plan) await retryAfterReleasingStaleLock(mainCtx, () => refuseWhileRunIsActiveOrPaused(mainCtx))
    const plan = {
      ...addNotesFirst(recoveryPlan, [...backupCheck.warnings, ...(addressEdit ? [addressEdit.planNote] : [])]),
      accepted: [...trustRisks, ...backupCheck.accepted, ...recoveryPlan.accepted],
    }
    // The file is written before the run starts, because `run resume` finds the masters by it.
    return showOrRunRestorePlan(cli, mainCtx, plan, flags, { backup, only: 'recover', store }, addressEdit?.save)
  }).catch((error: unknown) => {
    const hasSavedHostKeys = hostKeyTrustResults.some(({ saved }) => saved)
    throw hasSavedHostKeys && error instanceof DcosctlError && error.state === nothingChanged
      ? error.withState('The new host keys are saved. Nothing else was changed.')
      : error
  })
}

// Finds the backup to restore, and refuses it unless it can be trusted.

import { loadBackupManifest, passOverEmptyBackups } from '../../backup/read/find-backup.ts'
import { missingAgeKeyError } from '../../backup/read/pinned-object.ts'
import { DcosctlError, mergeRefusals } from '../../base/errors.ts'
import { shell, suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { taskLossRisk } from '../../plan/facts/tasks.ts'
import {
  appOutageRisk,
  endNewerTasksRisk,
  getAppOutageRisk,
  matchAcceptances,
  type Risk,
  unreadableZnodesRisk,
} from '../../plan/risks.ts'
import { type Acceptance, type AcceptedRisk, isAccepted } from '../../plan/types.ts'
import type { Manifest } from '../../store/manifest.ts'
import {
  checkBackupSignature,
  formatSignatureStatus,
  type SignatureStatus,
  suggestTrustingSigner,
} from '../../store/signed.ts'
import { applicationRiskNames } from './applications/index.ts'
import { otherClusterRisk } from './other-cluster.ts'
import { noWayBackRisk } from './way-back.ts'
import { unhealthyMasterAcceptFlagValue } from './zookeeper/plan-rebuild.ts'

/** The `--accept` value for replacing an IAM database that can't be dumped first. */
export const unsavedIamAcceptFlagValue = 'unsaved-iam'

const trustRisks = ['unsigned-backup', 'unknown-signer', 'bad-signature', 'plain-backup']

export const isBackupTrustRisk = (riskName: string): boolean => trustRisks.includes(riskName)

export const acceptableRisks = [
  ...trustRisks,
  unhealthyMasterAcceptFlagValue,
  unsavedIamAcceptFlagValue,
  taskLossRisk,
  otherClusterRisk,
  noWayBackRisk,
  unreadableZnodesRisk,
  endNewerTasksRisk,
  appOutageRisk,
  getAppOutageRisk('NAME'),
  ...applicationRiskNames,
]

interface TrustedBackup {
  readonly manifest: Manifest
  /** The acceptances for the plan: only those for risks that this backup really has. */
  readonly accepted: readonly AcceptedRisk[]
}

/**
 * Reads the backup's manifest, and checks its signature and encryption.
 * @throws DcosctlError CHECK_FAILED if it can't be read, REFUSED if a risk has not been accepted
 */
export async function loadTrustedBackup(
  ctx: ClusterContext,
  backupName: string,
  acceptances: readonly Acceptance[],
  { lacksAgeKey = false }: { readonly lacksAgeKey?: boolean } = {},
): Promise<TrustedBackup> {
  const { cluster } = ctx.file
  const store = await ctx.store()
  const manifest = await loadBackupManifest(ctx, await passOverEmptyBackups(ctx, backupName))
  const signatureStatus = await checkBackupSignature(store, cluster.name, manifest, await ctx.signing.trusted())
  const backupRisks = [
    ...getSignatureRisks(signatureStatus),
    ...(lacksRequiredEncryption(ctx.file, manifest) ? [unencryptedRisk] : []),
  ]
  const unacceptedRisks = backupRisks.filter(({ name }) => !isAccepted(acceptances, name))
  if (unacceptedRisks.length === 0) return { manifest, accepted: matchAcceptances(backupRisks, acceptances) }
  const suggestedFlags = unacceptedRisks.map(({ name }) => shell`--accept ${name}`)
  const untrustedBackupError = new DcosctlError('REFUSED', {
    what: `${manifest.backup} can't be trusted: ${unacceptedRisks.map(({ description }) => description).join('; ')}.`,
    state: `Nothing was changed. Anybody who can write to ${store.where} can make or change backups there.`,
    next: [
      ...suggestTrustingSigner(signatureStatus),
      ...(signatureStatus.by === 'trusted'
        ? []
        : [suggest`if you know that it is yours, sign it:  dcosctl backup sign ${manifest.backup} --reason '…'`]),
      suggest`or accept it this once:  ${suggestedFlags} --reason '…'`,
    ],
    missingFlags: unacceptedRisks.map(({ name }) => ({ name: 'accept', value: name })),
  })
  throw lacksAgeKey && manifest.encryption !== 'none'
    ? mergeRefusals(untrustedBackupError, missingAgeKeyError(manifest.backup))
    : untrustedBackupError
}

function getSignatureRisks(signatureStatus: SignatureStatus): readonly Risk[] {
  if (signatureStatus.by === 'trusted') return []
  const riskName = signatureStatus.by === 'nobody' ? 'unsigned-backup' : signatureStatus.by
  return [{ name: riskName, description: `it is ${formatSignatureStatus(signatureStatus)}`, extent: 1 }]
}

const unencryptedRisk: Risk = {
  name: 'plain-backup',
  extent: 1,
  description: 'it is not encrypted, and the cluster file requires encryption',
}

export const lacksRequiredEncryption = ({ encryption = 'none' }: ClusterContext['file'], manifest: Manifest): boolean =>
  encryption !== 'none' && isPlain(manifest)

/**
 * True if the backup is not fully encrypted. Checks the objects' names too, because a manifest's own claim may be
 * forged.
 */
const isPlain = ({ encryption, objects }: Manifest): boolean =>
  encryption === 'none' || objects.some(({ name }) => !name.endsWith('.age'))

// Decides whether a backup is good, what it can restore, and why not. All commands use this. Pure.

import { formatShortList } from '../base/text/format.ts'
import { getComponentsThatFailedToCopy } from './gaps.ts'
import { describeLosses, isEmptiedTree, listUnacceptedLosses, type SharpLoss } from './loss.ts'
import type { Manifest } from './manifest.ts'
import { listFailedObjects } from './merge-verification.ts'
import { type BackupDateWithClockVerdict, dateBackupByName } from './order.ts'
import {
  checkRestorableIfIntact,
  getBackupDcosVersions,
  getObjectsForRestore,
  getRestoreKindsForBackup,
  type RestoreKind,
  type RestoreVerdict,
} from './restorable.ts'
import { formatSignatureStatus, type SignatureStatus } from './signed.ts'
import type { VerificationRecord } from './verified.ts'
import type { DamagedObject } from './verify-backup.ts'

/** A backup with a readable manifest, and everything known about its integrity. */
export interface ManifestWithIntegrityInfo {
  readonly manifest: Manifest
  readonly signed: SignatureStatus
  /** The results of verifications, if a trusted key signed them. */
  readonly verification?: VerificationRecord | undefined
  /** Each object's size as the store lists it, by name. Undefined if every byte has just been read. */
  readonly sizes?: ReadonlyMap<string, number>
  /** When the store received its manifest, by the store's own clock. */
  readonly written?: Date
  readonly dating?: BackupDateWithClockVerdict
  /** What makes it suspect. By default, that is what its manifest says. */
  readonly losses?: readonly SharpLoss[]
}

export interface RunningAndBackupDcosVersions {
  /** The DC/OS versions on the masters. Empty if no master answered, or none was asked. */
  readonly running?: readonly string[]
  /** The versions that the backup was taken from, if more is known than its manifest says. */
  readonly backupVersions?: readonly string[] | undefined
}

/** The reason why a backup does not count as good. Only the operator may remove such a backup, unless it is suspect. */
export interface BackupProblem {
  readonly kind: 'damaged' | 'untrusted' | 'dated-in-future' | 'never-verified' | 'archived' | 'empty' | 'suspect'
  /** A few words, the same for all backups with the same problem. */
  readonly brief: string
  readonly why: string
}

/** True if nothing is wrong with the backup itself, but the cluster had lost much when it was taken. */
export const isSuspect = (problem: Pick<BackupProblem, 'kind'> | undefined): boolean =>
  problem?.kind === 'empty' || problem?.kind === 'suspect'

export type RestoreVerdicts = readonly (RestoreVerdict & { readonly what: RestoreKind })[]

export interface BackupAssessment extends BackupDateWithClockVerdict {
  /** The backup's problem, or undefined if the backup is good. */
  readonly problem: BackupProblem | undefined
  readonly losses: readonly SharpLoss[]
  /** Objects that the listing shows to be missing, or of another size. */
  readonly lost: readonly DamagedObject[]
  /** The names of the objects in `lost`, and of those that failed a verification. */
  readonly damaged: readonly string[]
  readonly gaps: Manifest['absent']
  readonly restores: RestoreVerdicts
  /** The time at which the backup was completed, by the most reliable clock known. ISO 8601. */
  readonly finished: string
}

/** Assesses a backup. To assess it again once the masters' versions are known, pass the result back in. */
export function assessBackup<E extends ManifestWithIntegrityInfo>(
  backupInfo: E,
  liveAndBackupVersions: RunningAndBackupDcosVersions = {},
): E & BackupAssessment {
  const { manifest, signed, verification, written, dating = dateBackupByName(manifest.backup) } = backupInfo
  const { running: runningVersions = [], backupVersions = getBackupDcosVersions(manifest) } = liveAndBackupVersions
  const { losses = listUnacceptedLosses(manifest) } = backupInfo
  const lostOrResizedObjects = lostObjects(backupInfo)
  const failedVerifyNames = verification?.failed ? listFailedObjects(verification.failed, manifest) : []
  const damagedObjectNames = [...new Set([...lostOrResizedObjects.map(({ object }) => object), ...failedVerifyNames])]
  const getVerdict = (restoreKind: RestoreKind): RestoreVerdict => {
    const neededObjectNames = getObjectsForRestore(manifest, restoreKind).map(({ name }) => name)
    const damagedNeededNames = neededObjectNames.filter(objectName => damagedObjectNames.includes(objectName))
    if (damagedNeededNames.length > 0) return { can: 'no', why: `is damaged in ${formatShortList(damagedNeededNames)}` }
    if (neededObjectNames.length > 0 && signed.by === 'bad-signature')
      return { can: 'no', why: `is ${formatSignatureStatus(signed)}` }
    return checkRestorableIfIntact(manifest, restoreKind, runningVersions, backupVersions)
  }
  return {
    ...backupInfo,
    ...dating,
    problem: findProblem(backupInfo, lostOrResizedObjects) ?? toSuspicion(losses),
    losses,
    lost: lostOrResizedObjects,
    damaged: damagedObjectNames,
    gaps: getComponentsThatFailedToCopy(manifest),
    restores: getRestoreKindsForBackup(manifest).map(kind => ({ what: kind, ...getVerdict(kind) })),
    finished: backupInfo.dating?.misdated && written ? written.toISOString() : manifest.finished,
  }
}

export const getRestoreVerdict = (
  { restores }: Pick<BackupAssessment, 'restores'>,
  restoreKind: RestoreKind,
): RestoreVerdict => restores.find(restoreVerdict => restoreVerdict.what === restoreKind) ?? { can: 'absent' }

/** True if the backup can restore this, or if that depends on versions that are not known. */
export const mayBeRestorable = (assessment: Pick<BackupAssessment, 'restores'>, restoreKind: RestoreKind): boolean =>
  ['yes', 'depends'].includes(getRestoreVerdict(assessment, restoreKind).can)

/**
 * True if the backup is not good but restores like a good one, for example if its name is wrong or only SHA256SUMS is
 * lost.
 */
export const isFlawedButRestorable = ({
  problem,
  signed,
  damaged: damagedObjectNames,
}: BackupAssessment & ManifestWithIntegrityInfo): boolean =>
  problem !== undefined && !isSuspect(problem) && signed.by === 'trusted' && damagedObjectNames.length === 0

function lostObjects({ manifest, sizes }: ManifestWithIntegrityInfo): readonly DamagedObject[] {
  return manifest.objects.flatMap(({ name: object, bytes: wantedBytes }): readonly DamagedObject[] => {
    const listedBytes = sizes ? sizes.get(object) : wantedBytes
    if (listedBytes === wantedBytes) return []
    const expected = `${wantedBytes} bytes`
    if (listedBytes === undefined) return [{ object, fault: 'missing', observed: 'nothing there', expected }]
    return [
      {
        object,
        fault: listedBytes < wantedBytes ? 'truncated' : 'flipped',
        observed: `${listedBytes} bytes`,
        expected,
      },
    ]
  })
}

function findProblem(evidence: ManifestWithIntegrityInfo, losses: readonly DamagedObject[]): BackupProblem | undefined {
  const { manifest, signed, verification, written, dating } = evidence
  if (signed.by === 'bad-signature')
    return { kind: 'damaged', brief: 'badly signed', why: formatSignatureStatus(signed) }
  if (losses.length > 0) return createDamageProblem(formatShortList(losses.map(formatDamagedObject)))
  if (verification?.failed) {
    const { at: failedAt, level, why: whyVerifyFailed } = verification.failed
    return createDamageProblem(`verifying it failed at ${failedAt} (${level}): ${whyVerifyFailed}`)
  }
  if (signed.by !== 'trusted')
    return { kind: 'untrusted', brief: unsigned[signed.by], why: formatSignatureStatus(signed) }
  if (dating?.misdated === 'too-late') {
    const misdatingReason = `dated later than it was taken: a clock was wrong (the store's says ${written?.toISOString().slice(0, 16)}Z)`
    return { kind: 'dated-in-future', brief: 'dated in the future', why: misdatingReason }
  }
  if (!manifest.levels.stored && Object.keys(verification?.reached ?? {}).length === 0)
    return { kind: 'never-verified', brief: 'never verified', why: 'it was never read back from the store' }
  return undefined
}

function toSuspicion(losses: readonly SharpLoss[]): BackupProblem | undefined {
  const kind = losses.some(isEmptiedTree) ? 'empty' : 'suspect'
  return losses.length > 0 ? { kind, brief: kind, why: `it ${describeLosses(losses)}` } : undefined
}

export const createDamageProblem = (why: string): BackupProblem => ({ kind: 'damaged', brief: 'damaged', why })

export function formatDamagedObject({
  object: objectName,
  fault,
  observed: foundSize,
  expected,
}: DamagedObject): string {
  if (fault === 'missing') return `${objectName} is missing`
  return fault === 'truncated'
    ? `${objectName} was cut short (${foundSize} of ${expected})`
    : `${objectName} was changed`
}

const unsigned = {
  nobody: 'not signed',
  'unknown-signer': 'signed by an unknown key',
} as const

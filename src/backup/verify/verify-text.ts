// Describes the result of a verification.

import { DcosctlError } from '../../base/errors.ts'
import { formatBytes, formatCount } from '../../base/text/format.ts'
import { capitalize, toPrintableLine } from '../../base/text/one-line.ts'
import { suggest, uniqueSuggestions } from '../../base/text/suggestion.ts'
import { formatTable } from '../../base/text/table.ts'
import { wrapReportLine } from '../../base/text/wrap.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import type { BackupAssessment, ManifestWithIntegrityInfo } from '../../store/assessment.ts'
import { formatSignatureStatus, suggestTrustingSigner } from '../../store/signed.ts'
import type { EtcdDrillResult } from './drill-etcd.ts'
import type { BackupVerificationResult } from './verify-one.ts'

export function formatVerification(verificationResult: BackupVerificationResult): string {
  const { findings, objects: objectCount, bytes, backup, reached, short: stopReason, signed } = verificationResult
  if (findings.length > 0) return findingsTable(verificationResult)
  const reachedLevelText = stopReason === undefined ? reached : `${reached} (${stopReason})`
  const verdictText = signed?.by === 'trusted' ? 'is intact' : 'matches its manifest'
  return [
    `Backup ${backup} ${verdictText}: ${objectCount} objects, ${formatBytes(bytes)}, ${reachedLevelText}.`,
    ...detailsOf(verificationResult).flatMap(wrapReportLine),
    ...(signed ? [`${capitalize(formatSignatureStatus(signed))}.`] : []),
  ].join('\n')
}

function detailsOf({ zookeeper, drilled, etcdDrill, remarks, manifest }: BackupVerificationResult): readonly string[] {
  const lines: string[] = []
  if (zookeeper) {
    const { znodes, zxid, transactions } = zookeeper
    lines.push(`ZooKeeper: ${znodes} znodes at ${formatHex(zxid)}, ${transactions} transactions replayed.`)
  }
  if (drilled) {
    const { version: zookeeperVersion, place, znodes, differing: differingCount, excluded: exclusions } = drilled
    const objectKinds = new Set(manifest?.objects.map(({ content }) => content.kind))
    lines.push(`A scratch ZooKeeper ${zookeeperVersion} ${place} started from it.`)
    lines.push(`${znodes} znodes compared, ${differingCount === 0 ? 'no difference' : `${differingCount} differ`}.`)
    if (exclusions.length > 0) lines.push(`Not compared, because the server changes it: ${exclusions.join(', ')}.`)
    if (objectKinds.has('replicated-logs'))
      lines.push('The replicated logs were decoded, but no Mesos was started from them.')
    if (etcdDrill) lines.push(describeEtcdDrill(etcdDrill))
    if (objectKinds.has('iam-database')) lines.push('The IAM dump is complete SQL, but no CockroachDB has loaded it.')
  }
  return [...lines, ...remarks]
}

const describeEtcdDrill = (etcdDrillResult: EtcdDrillResult): string =>
  etcdDrillResult.is === 'loaded'
    ? `A scratch etcd ${etcdDrillResult.version} ${etcdDrillResult.place} started from it: ${formatCount(etcdDrillResult.keys, 'key')} compared, no difference.`
    : `The snapshot of etcd was not tested ${etcdDrillResult.place}: ${toPrintableLine(etcdDrillResult.why)}.`

function findingsTable({ findings, drilled: drillResult }: BackupVerificationResult): string {
  const findingRows = findings.map(({ object: objectName, fault, observed, expected }) => [
    objectName,
    fault,
    toPrintableLine(`${observed}; expected ${expected}`),
  ])
  const hiddenZnodeCount = drillResult ? drillResult.differing - drillResult.differences.length : 0
  const tableText = formatTable(['object', 'fault', 'seen'], findingRows, [30, 14], false)
  return hiddenZnodeCount > 0 ? `${tableText}\nand ${hiddenZnodeCount} znodes more` : tableText
}

/**
 * Returns one error for all that is damaged, untrusted or not verified, or undefined if there is nothing of the kind.
 * @param notVerified a sentence for each backup
 */
export function verificationError(
  storeLocation: string,
  results: readonly BackupVerificationResult[],
  notVerified: readonly string[] = [],
): DcosctlError | undefined {
  const error = backupDamageError(storeLocation, results) ?? trustError(storeLocation, results)
  if (notVerified.length === 0) return error
  return new DcosctlError('CHECK_FAILED', {
    what: [...(error?.message.split('\n') ?? []), ...notVerified],
    state: error?.state ?? 'No damage was found in what could be checked.',
    next: error?.next ?? [suggest`see its files, and the keys that open it:  dcosctl backup show NAME`],
  })
}

export function backupDamageError(
  storeLocation: string,
  verificationResults: readonly BackupVerificationResult[],
): DcosctlError | undefined {
  const damagedBackupResults = verificationResults.filter(({ findings }) => findings.length > 0)
  if (damagedBackupResults.length === 0) return undefined
  const damageMessages = damagedBackupResults.map(({ backup: name, findings }) => {
    const objectNames = [...new Set(findings.map(({ object }) => object))]
    const isDrillFailure = findings.every(({ fault }) => fault === 'differs')
    return `Backup ${name} is ${isDrillFailure ? 'not restored correctly' : 'damaged'}: ${objectNames.join(', ')}.`
  })
  return new DcosctlError('CHECK_FAILED', {
    what: damageMessages,
    state: `The backup in ${storeLocation} was not changed.`,
    next: [suggest`take a new backup:  dcosctl backup`, suggest`see the others:  dcosctl backup list`],
  })
}

/**
 * Returns the error for backups without a trusted signature. Anyone who can write to the store can write a backup with
 * matching digests.
 */
function trustError(storeLocation: string, results: readonly BackupVerificationResult[]): DcosctlError | undefined {
  const untrustedBackups = results.flatMap(({ backup, signed }) =>
    !signed || signed.by === 'trusted' ? [] : [{ backup, signed }],
  )
  const [firstUntrusted] = untrustedBackups
  if (!firstUntrusted) return undefined
  return new DcosctlError('CHECK_FAILED', {
    what: untrustedBackups.map(({ backup, signed }) => `${backup} can't be trusted: ${formatSignatureStatus(signed)}.`),
    state: `Its files match its manifest, but anybody who can write to ${storeLocation} can change both.`,
    next: [
      ...uniqueSuggestions(untrustedBackups.flatMap(({ signed }) => suggestTrustingSigner(signed))),
      untrustedBackups.filter(({ signed }) => signed.by === 'nobody').length > 1
        ? suggest`version 0.1 signed nothing; see what differs in its backups, and sign them:  dcosctl backup sign --all --reason '…'`
        : suggest`if you know that it is yours, sign it:  dcosctl backup sign ${firstUntrusted.backup} --reason '…'`,
    ],
  })
}

export interface AssessedVerificationResult extends BackupVerificationResult {
  /** The backup's assessment. Undefined if the manifest can't be read. */
  readonly assessment: (BackupAssessment & ManifestWithIntegrityInfo) | undefined
}

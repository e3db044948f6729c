// Describes the result of a verification.

import { DcosctlError } from '../../base/errors.ts'
import { formatBytes, formatCount } from '../../base/text/format.ts'
import { capitalize, toPrintableLine } from '../../base/text/one-line.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { wrapReportLine } from '../../base/text/wrap.ts'
import { formatTable } from '../../cli/table.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import type { BackupAssessment } from '../../store/assessment.ts'
import { formatSignatureStatus } from '../../store/signed.ts'
import type { EtcdDrillResult } from './drill-etcd.ts'
import type { BackupVerificationResult } from './verify-one.ts'

export function formatVerification(result: BackupVerificationResult): string {
  const { findings, objects, bytes, backup, reached, short, signed } = result
  if (findings.length > 0) return findingsTable(result)
  const level = short === undefined ? reached : `${reached} (${short})`
  const is = signed?.by === 'trusted' ? 'is intact' : 'matches its manifest'
  return [
    `Backup ${backup} ${is}: ${objects} objects, ${formatBytes(bytes)}, ${level}.`,
    ...detailsOf(result).flatMap(wrapReportLine),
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
    const { version, place, znodes, differing, excluded } = drilled
    const kinds = new Set(manifest?.objects.map(({ content }) => content.kind))
    lines.push(`A scratch ZooKeeper ${version} ${place} started from it.`)
    lines.push(`${znodes} znodes compared, ${differing === 0 ? 'no difference' : `${differing} differ`}.`)
    if (excluded.length > 0) lines.push(`Not compared, because the server changes it: ${excluded.join(', ')}.`)
    if (kinds.has('replicated-logs'))
      lines.push('The replicated logs were decoded, but no Mesos was started from them.')
    if (etcdDrill) lines.push(describeEtcdDrill(etcdDrill))
    if (kinds.has('iam-database')) lines.push('The IAM dump is complete SQL, but no CockroachDB has loaded it.')
  }
  return [...lines, ...remarks]
}

const describeEtcdDrill = (drill: EtcdDrillResult): string =>
  drill.is === 'loaded'
    ? `A scratch etcd ${drill.version} ${drill.place} started from it: ${formatCount(drill.keys, 'key')} compared, no difference.`
    : `The snapshot of etcd was not tested ${drill.place}: ${toPrintableLine(drill.why)}.`

function findingsTable({ findings, drilled }: BackupVerificationResult): string {
  const rows = findings.map(({ object, fault, saw, wanted }) => [
    object,
    fault,
    toPrintableLine(`${saw}; expected ${wanted}`),
  ])
  const more = (drilled?.differing ?? 0) - findings.length
  const shown = formatTable(['object', 'fault', 'seen'], rows, [30, 14], false)
  return more > 0 ? `${shown}\nand ${more} znodes more` : shown
}

/** Returns the error for damaged or untrusted backups, or undefined if all are intact and trusted. */
export const damagedOrUntrustedBackupsError = (
  where: string,
  all: readonly BackupVerificationResult[],
): DcosctlError | undefined => backupDamageError(where, all) ?? trustError(where, all)

export function backupDamageError(where: string, all: readonly BackupVerificationResult[]): DcosctlError | undefined {
  const bad = all.filter(({ findings }) => findings.length > 0)
  if (bad.length === 0) return undefined
  const output = bad.map(({ backup, findings }) => {
    const named = [...new Set(findings.map(({ object }) => object))]
    const drilled = findings.every(({ fault }) => fault === 'differs')
    return `Backup ${backup} is ${drilled ? 'not restored correctly' : 'damaged'}: ${named.join(', ')}.`
  })
  return new DcosctlError('CHECK_FAILED', {
    what: output,
    state: `The backup in ${where} was not changed.`,
    next: [suggest`take a new backup:  dcosctl backup`, suggest`see the others:  dcosctl backup list`],
  })
}

/**
 * Returns the error for backups without a trusted signature. Anyone who can write to the store can write a backup with
 * matching digests.
 */
function trustError(where: string, all: readonly BackupVerificationResult[]): DcosctlError | undefined {
  const untrusted = all.flatMap(({ backup, signed }) =>
    !signed || signed.by === 'trusted' ? [] : [{ backup, signed }],
  )
  const [first] = untrusted
  if (!first) return undefined
  return new DcosctlError('CHECK_FAILED', {
    what: untrusted.map(({ backup, signed }) => `${backup} can't be trusted: ${formatSignatureStatus(signed)}.`),
    state: `Its files match its manifest, but anybody who can write to ${where} can change both.`,
    next: [
      untrusted.filter(({ signed }) => signed.by === 'nobody').length > 1
        ? suggest`version 0.1 signed nothing; see what differs in its backups, and sign them:  dcosctl backup sign --all --reason '…'`
        : suggest`if you know that it is yours, sign it:  dcosctl backup sign ${first.backup} --reason '…'`,
      'if another host of yours took it, add its key to `signers` in the cluster file',
    ],
  })
}

export interface AssessedVerificationResult extends BackupVerificationResult {
  /** The backup's assessment. Undefined if the manifest can't be read. */
  readonly assessment: BackupAssessment | undefined
}

export function verificationToJson(verified: AssessedVerificationResult) {
  const { manifest: _, verification: __, assessment, zookeeper, drilled, ...one } = verified
  return {
    ...one,
    restores: assessment?.restores ?? [],
    well: one.findings.length === 0 && one.signed?.by === 'trusted',
    ...(zookeeper
      ? {
          zookeeper: {
            zxid: formatHex(zookeeper.zxid),
            znodes: zookeeper.znodes,
            transactions: zookeeper.transactions,
          },
        }
      : {}),
    ...(drilled ? { drilled: { ...drilled, zxid: formatHex(drilled.zxid) } } : {}),
  }
}

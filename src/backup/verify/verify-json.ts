// Builds the output of `backup verify --json`. Each field that the manual promises is named here.

import { formatHex } from '../../formats/zookeeper/damage.ts'
import type { SignatureStatus } from '../../store/signed.ts'
import type { AssessedVerificationResult } from './verify-text.ts'

export interface UnreadableBackup {
  readonly backup: string
  readonly why: string
}

export interface VerifyOutcome {
  readonly results: readonly AssessedVerificationResult[]
  readonly archivedNames: readonly string[]
  readonly unreadable: readonly UnreadableBackup[]
  /** The number of backups that were not started before the deadline. */
  readonly leftCount: number
}

type OneJson = ReturnType<typeof toOneBackupJson>

interface AllJson {
  readonly backups: readonly OneJson[]
  readonly left: number
  readonly archived: readonly string[]
  readonly unreadable: readonly { readonly backup: string; readonly why: string }[]
}

export function toVerifyJson(
  store: string,
  outcome: VerifyOutcome,
  isOfAll: boolean,
): { readonly store: string } & (OneJson | AllJson) {
  const [firstResult] = outcome.results
  if (!isOfAll && firstResult) return { store, ...toOneBackupJson(firstResult) }

  return {
    store,
    backups: outcome.results.map(toOneBackupJson),
    left: outcome.leftCount,
    archived: outcome.archivedNames,
    unreadable: outcome.unreadable.map(({ backup, why }) => ({ backup, why })),
  }
}

function toOneBackupJson(result: AssessedVerificationResult) {
  const { manifest: _, verification: __, assessment, ...printed } = result
  const { backup, reached, signed, findings, zookeeper, drilled, ...unpromised } = printed
  return {
    backup,
    well: findings.length === 0 && signed?.by === 'trusted',
    reached,
    signed: signed && toSignatureJson(signed),
    findings: findings.map(({ object, fault, ...unpromised }) => ({ object, fault, ...unpromised })),
    ...unpromised,
    restores: assessment?.restores ?? [],
    losses: assessment?.losses ?? [],
    zookeeper: zookeeper && {
      zxid: formatHex(zookeeper.zxid),
      znodes: zookeeper.znodes,
      transactions: zookeeper.transactions,
    },
    drilled: drilled && { ...drilled, zxid: formatHex(drilled.zxid) },
  }
}

function toSignatureJson({ by, ...unpromised }: SignatureStatus) {
  return { by, ...unpromised }
}

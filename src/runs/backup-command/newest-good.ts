// Finds the newest good backup, to report it after a backup has failed.

import { inspectStores, type StoreHealthStatus } from '../../backup/copy/store-states.ts'
import { withClusterFromFile } from '../../cli/open-cluster.ts'
import { formatAge } from '../../cluster/config/duration.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { openAccountSigningKeys } from '../../cluster/context/open-store.ts'
import type { AssessedBackup } from '../../store/catalog.ts'
import type { GoodBackupSummary } from '../notify/backup-notice.ts'

type PassedOver = readonly { readonly backup: string; readonly why: string }[]

export type NewestBackupLookup =
  | { readonly good: GoodBackupSummary | null; readonly where: string; readonly passedOver: PassedOver }
  /** The reason why the store could not be read. */
  | { readonly unknown: string }

/**
 * Returns the newest good backup of all stores, and the state of each store.
 * @param environment that of the account that takes the backups, whose key is trusted
 */
export async function findNewestGoodBackupInAllStores(
  clusterFile: ClusterFile,
  environment: NodeJS.ProcessEnv,
): Promise<{ readonly newest: NewestBackupLookup; readonly states: readonly StoreHealthStatus[] }> {
  const { best, states } = await withClusterFromFile(clusterFile, inspectStores, environment)
  if ('unknown' in best) return { newest: best, states }
  const mayBeOwn = !best.newest && best.passedOver.some(({ assessed }) => assessed?.signed.by === 'unknown-signer')
  const key = mayBeOwn ? await openAccountSigningKeys(clusterFile, environment).ownKey() : undefined
  if (key?.kind === 'unusable')
    return { newest: { unknown: `${key.path} can't be used, so no signature of this account is trusted` }, states: [] }
  const passedOver = best.passedOver.map(({ backup, why }) => ({ backup, why }))
  return {
    newest: { good: best.newest ? toGoodBackupSummary(best.newest) : null, where: best.location, passedOver },
    states,
  }
}

export const toGoodBackupSummary = ({
  backup: backupName,
  finished: finishedAt,
  manifest: { started, objects, levels },
}: AssessedBackup): GoodBackupSummary => ({
  backup: backupName,
  started,
  finished: finishedAt,
  bytes: objects.reduce((sum, { bytes }) => sum + bytes, 0),
  objects: objects.length,
  level: levels.stored ? 'stored' : 'decoded',
})

/** Returns a sentence about the newest good backup, for the message about a failed one. Pure. */
export function describeNewestBackup(
  newestBackupLookup: NewestBackupLookup,
  lastHere: GoodBackupSummary | undefined,
  now: Date,
): string {
  const ageOf = ({ finished }: GoodBackupSummary) => formatAge(finished, now)
  if ('unknown' in newestBackupLookup) {
    const localText = lastHere ? `; the last backup from this host is ${lastHere.backup}, ${ageOf(lastHere)} old` : ''
    return `The age of the newest good backup is unknown (${newestBackupLookup.unknown})${localText}.`
  }
  if (!newestBackupLookup.good) return `${explainNoGoodBackup(newestBackupLookup).replace(/^t/, 'T')}.`
  return `The newest good backup is ${newestBackupLookup.good.backup}, ${ageOf(newestBackupLookup.good)} old.`
}

/**
 * Explains that a store has no good backup. Mentions backups that don't count as good, because they may be all that is
 * left, and the operator could sign them.
 */
export function explainNoGoodBackup({ where, passedOver }: Extract<NewestBackupLookup, { where: string }>): string {
  const [firstUntrusted] = passedOver
  if (!firstUntrusted) return `there is no good backup in ${where}`
  const moreUntrustedSuffix = passedOver.length > 1 ? `, and ${passedOver.length - 1} more` : ''
  return `there is no backup in ${where} that can be trusted, but ${firstUntrusted.backup} is there (${firstUntrusted.why})${moreUntrustedSuffix}`
}

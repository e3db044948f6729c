// Finds out which backups were verified, and which to verify next.
import { mapParallel } from '../base/parallel.ts'
import { type Cluster, listBackups } from '../store/backups.ts'
import type { Manifest } from '../store/manifest.ts'
import type { Signer } from '../store/signed.ts'
import type { Store } from '../store/store.ts'
import { readVerified, type SeenRecord, type VerifiedLevel } from '../store/verified.ts'

const readAtOnce = 8

/** Keyed by backup name. */
export async function verifiedOf(
  store: Store,
  cluster: Cluster,
  backups: readonly Manifest[],
  trusted: readonly Signer[],
): Promise<ReadonlyMap<string, SeenRecord>> {
  const known = await mapParallel(backups, readAtOnce, ({ backup }) => readVerified(store, cluster, backup, trusted))
  return new Map(known.flatMap(one => (one ? [[one.backup, one] as const] : [])))
}

/** Damaged backups come first, then those whose last verification at this level is oldest. */
export async function oldestVerifiedFirst(
  store: Store,
  cluster: Cluster,
  level: VerifiedLevel,
  trusted: readonly Signer[],
): Promise<readonly string[]> {
  const backups = await listBackups(store, cluster)
  const verified = await verifiedOf(store, cluster, backups.whole, trusted)
  const known = backups.whole.map(({ backup }) => {
    const record = verified.get(backup)
    return { backup, at: (record?.signed.by === 'trusted' && record.reached[level]) || '' }
  })
  return [...backups.damaged, ...known.toSorted(byTime)].map(({ backup }) => backup)
}

interface Known {
  readonly backup: string
  readonly at: string
}

const byTime = (a: Known, b: Known): number => (a.at < b.at ? -1 : a.at > b.at ? 1 : a.backup < b.backup ? -1 : 1)

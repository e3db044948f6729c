// Finds out what a prune may remove.

import type { RetentionRules } from '../plan/actions.ts'
import type { Backups, Cluster } from '../store/backups.ts'
import { gathered } from '../store/bytes.ts'
import { examineBackups, type KnownBackups } from '../store/evidence.ts'
import type { Manifest } from '../store/manifest.ts'
import { whyUnreliable } from '../store/reliable.ts'
import type { Signer } from '../store/signed.ts'
import type { Store } from '../store/store.ts'
import { keepLastGood } from './keep-last-good.ts'
import { keepLastParts } from './keep-last-parts.ts'
import { applyRetention, type RetentionDecision } from './retention.ts'

export interface Prunable {
  readonly backups: Backups
  /** Oldest first. */
  readonly decisions: readonly RetentionDecision[]
  /** Not known to be good: no rule counts them, and only you can remove them. */
  readonly notCounted: readonly { readonly backup: string; readonly why: string }[]
}

/** @throws StoreError */
export async function prunable(
  store: Store,
  cluster: Cluster,
  rules: RetentionRules & { readonly shrinkLimit?: number | undefined },
  trusted: readonly Signer[],
  now: Date,
  known?: KnownBackups,
): Promise<Prunable> {
  const backups = await examineBackups(store, cluster, trusted, known)
  const judged = backups.examined.map(one => ({ ...one, why: whyUnreliable(one, now)?.why }))
  const counted = judged.flatMap(({ manifest, why }) => (why === undefined ? manifest : []))
  const notCounted = judged.flatMap(({ backup, why }) => (why === undefined ? [] : { backup, why }))
  const good = judged.filter(({ why }) => why === undefined)
  return { backups, decisions: keepLastGood(decideRetention(counted, rules), good, rules.shrinkLimit, now), notCounted }
}

/** Oldest first. @param counted backups that are known to be good */
export function decideRetention(counted: readonly Manifest[], rules: RetentionRules): readonly RetentionDecision[] {
  const oldestFirst = counted.toSorted((a, b) => (a.backup < b.backup ? -1 : 1))
  const names = oldestFirst.map(({ backup }) => backup)
  return keepLastParts(applyRetention(names, rules), oldestFirst)
}

/** Unfinished uploads outside of incomplete backups: retried parts, or verification records. */
export async function strayUploads(
  store: Store,
  cluster: Cluster,
  { leftovers }: Backups,
): Promise<readonly { readonly key: string; readonly since: Date }[]> {
  const folders = new Set(leftovers.map(({ backup }) => backup))
  return (await gathered(store.unfinished(`${cluster.name}/`))).filter(
    ({ key }) => !folders.has(key.split('/')[1] ?? ''),
  )
}

// Finds out what a prune may remove.
import { mapParallel } from '../base/parallel.ts'
import type { RetentionRules } from '../plan/actions.ts'
import { type Backups, type Cluster, type KnownManifests, listBackups } from '../store/backups.ts'
import { gathered } from '../store/bytes.ts'
import { whyUnreliable } from '../store/reliable.ts'
import { type Signed, type Signer, whoSigned } from '../store/signed.ts'
import type { Store } from '../store/store.ts'
import { readVerified, type SeenRecord } from '../store/verified.ts'
import { applyRetention, type RetentionDecision } from './retention.ts'

export interface Prunable {
  readonly backups: Backups
  /** Oldest first. */
  readonly decisions: readonly RetentionDecision[]
  /** Not known to be good: no rule counts them, and only you can remove them. */
  readonly notCounted: readonly { readonly backup: string; readonly why: string }[]
}

/** Manifests never change, and neither do good signatures: remember them while a command runs. */
export interface KnownBackups {
  readonly manifests: KnownManifests
  readonly signed: Map<string, Signed>
}

export const nothingKnown = (): KnownBackups => ({ manifests: new Map(), signed: new Map() })

const atOnce = 8

/** @throws StoreError */
export async function prunable(
  store: Store,
  cluster: Cluster,
  rules: RetentionRules,
  trusted: readonly Signer[],
  now: Date,
  known: KnownBackups = nothingKnown(),
): Promise<Prunable> {
  const backups = await listBackups(store, cluster, known.manifests)
  const records = await recordsOf(store, cluster, backups, trusted)
  const judged = await mapParallel(backups.whole, atOnce, async manifest => {
    const { backup, levels } = manifest
    const signed = known.signed.get(backup) ?? (await whoSigned(store, cluster.name, manifest, trusted))
    if (signed.by === 'trusted') known.signed.set(backup, signed)
    const written = backups.written.get(backup) ?? now
    const evidence = { backup, signed, written, isReadBack: levels.stored, verified: records.get(backup) }
    return { backup, why: whyUnreliable(evidence, now)?.why }
  })
  const counted = judged.flatMap(({ backup, why }) => (why === undefined ? backup : []))
  const notCounted = judged.flatMap(({ backup, why }) => (why === undefined ? [] : { backup, why }))
  return { backups, decisions: applyRetention(counted, rules), notCounted }
}

async function recordsOf(
  store: Store,
  cluster: Cluster,
  { whole }: Backups,
  trusted: readonly Signer[],
): Promise<ReadonlyMap<string, SeenRecord>> {
  const backups = new Set(whole.map(({ backup }) => backup))
  const prefix = `${cluster.name}/verified/`
  const names = (await gathered(store.list(prefix))).map(({ key }) => key.slice(prefix.length).replace(/\.json$/, ''))
  const read = await mapParallel(
    names.filter(name => backups.has(name)),
    atOnce,
    name => readVerified(store, cluster, name, trusted),
  )
  return new Map(read.flatMap(record => (record === undefined ? [] : [[record.backup, record] as const])))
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

// Finds the newest reliable backup, and says why newer ones were skipped.
import { type Cluster, newestFirst } from './backups.ts'
import type { Manifest } from './manifest.ts'
import { type Unreliable, whyUnreliable } from './reliable.ts'
import { type Signer, whoSigned } from './signed.ts'
import type { Store } from './store.ts'
import { readVerified } from './verified.ts'

export interface NewestReliable {
  readonly newest: Manifest | undefined
  /** Newest first. Without `newest`, all that were looked at. */
  readonly passedOver: readonly (Unreliable & { readonly backup: string; readonly manifest?: Manifest })[]
}

/** A month of nights. If none of them counts, reading the manifests of years would not help. */
const looksBack = 31

/** @param unfit why a good backup is still of no use here. @throws StoreError */
export async function newestReliable(
  store: Store,
  cluster: Cluster,
  trusted: readonly Signer[],
  now: Date,
  unfit: (backup: Manifest) => Unreliable | undefined = () => undefined,
): Promise<NewestReliable> {
  const passedOver: NewestReliable['passedOver'][number][] = []
  for await (const seen of newestFirst(store, cluster)) {
    if (seen.is === 'damaged')
      passedOver.push({ backup: seen.backup, brief: 'damaged', why: `damaged: ${seen.why}`, isDamaged: true })
    if (seen.is === 'archived') passedOver.push({ backup: seen.backup, brief: 'archived', why: 'it is archived' })
    if (seen.is === 'whole') {
      const { manifest, written } = seen
      const { backup, levels } = manifest
      const [signed, verified] = await Promise.all([
        whoSigned(store, cluster.name, manifest, trusted),
        readVerified(store, cluster, backup, trusted),
      ])
      const evidence = { backup, signed, written, verified, isReadBack: levels.stored }
      const not = whyUnreliable(evidence, now) ?? unfit(manifest)
      if (not === undefined) return { newest: manifest, passedOver }
      passedOver.push({ backup, ...not, manifest })
    }
    if (passedOver.length >= looksBack) break
  }
  return { newest: undefined, passedOver }
}

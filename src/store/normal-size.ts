// Finds the sizes that are normal for a cluster, and the losses that nobody has accepted yet.

import type { AssessedBackup, BackupCatalog } from './catalog.ts'
import { type Copy, listCopies } from './census.ts'
import type { Peak, SizeDoubt } from './doubts.ts'
import {
  type ByPart,
  type CountedPart,
  countAllZnodes,
  countedParts,
  measureBackup,
  type NormalSize,
  type SharpLoss,
} from './loss.ts'
import { maxLookedAt } from './newest-good.ts'
import { getBackupChroot } from './restorable.ts'

export interface NormalSizes {
  /** The newest backup that has a say. Undefined if there is none. */
  readonly newest?: string
  readonly sizes: ByPart<NormalSize>
  /** What the newest backups lack, unless a person or a restore has ended that. */
  readonly openLosses: readonly (SharpLoss & { readonly backup: string })[]
  /** The larger sizes of the last week. */
  readonly peaks: readonly Peak[]
  /** What makes the newest backups doubtful. */
  readonly doubts: readonly (SizeDoubt & { readonly foundIn: string })[]
  readonly copies: readonly Copy[]
  /** How many znodes of sessions and of ZooKeeper itself the newest backup has counted. */
  readonly otherZnodes?: number
}

/**
 * A suspect backup carries the sizes that it was compared with, so the newest backup with a part decides for that part.
 * Untrusted backups count only if no other does, as after the loss of the signing key.
 * @throws StoreError
 */
export async function findNormalSizes(catalog: BackupCatalog, chroot: string): Promise<NormalSizes> {
  const trusted: AssessedBackup[] = []
  const untrusted: AssessedBackup[] = []
  let lookedAt = 0
  for await (const entry of catalog.newestFirst()) {
    if (entry.kind === 'whole' && hasSay(entry, chroot)) {
      if (entry.signed.by !== 'trusted') untrusted.push(entry)
      else if (trusted.push(entry) && entry.gaps.length === 0 && measureBackup(entry.manifest).znodes) break
    }
    if (++lookedAt >= maxLookedAt) break
  }
  return combine(trusted.length > 0 ? trusted : untrusted)
}

const hasSay = ({ manifest, signed, misdated }: AssessedBackup, chroot: string): boolean =>
  signed.by !== 'bad-signature' &&
  misdated !== 'too-late' &&
  manifest.notCompared === undefined &&
  getBackupChroot(manifest) === chroot

function combine(newestFirst: readonly AssessedBackup[]): NormalSizes {
  const sizes: { [P in CountedPart]?: NormalSize } = {}
  const openLosses: NormalSizes['openLosses'][number][] = []
  const [peaks, doubts]: [Peak[], NormalSizes['doubts'][number][]] = [[], []]
  let otherZnodes: number | undefined
  for (const { backup, manifest, losses, afterRestore } of newestFirst) {
    const measured = measureBackup(manifest)
    const total = countAllZnodes(manifest)
    if (total !== undefined && measured.znodes) otherZnodes ??= Math.max(0, total - measured.znodes.atMost)

    for (const part of countedParts.filter(candidate => !sizes[candidate])) {
      const restored = afterRestore?.sizes[part]
      const loss = restored ? undefined : losses.find(candidate => candidate.part === part)
      const size = restored ?? loss?.normal ?? (measured[part] && { ...measured[part], backup })
      if (!size) continue
      sizes[part] = size
      if (loss) openLosses.push({ ...loss, backup })
      if (restored) continue
      peaks.push(...(manifest.peaks ?? []).filter(peak => peak.part === part))
      doubts.push(
        ...(manifest.doubts ?? []).flatMap(doubt => (doubt.part === part ? { ...doubt, foundIn: backup } : [])),
      )
    }
  }

  const [newest] = newestFirst
  const copies = [
    ...(newest?.afterRestore?.copies ?? []).map(path => ({ path })),
    ...listCopies(newest?.manifest.census),
  ]
  return {
    ...(newest && { newest: newest.backup }),
    sizes,
    openLosses,
    peaks,
    doubts,
    copies: [...Map.groupBy(copies, ({ path }) => path).values()].flatMap(([latest]) => latest ?? []),
    ...(otherZnodes !== undefined && { otherZnodes }),
  }
}

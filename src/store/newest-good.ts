// Finds the newest good backup, and says why newer ones were passed over.
import { damage, type Problem } from './assessment.ts'
import type { AssessedBackup, Catalog, OwnEntry } from './catalog.ts'
import { oldestFirst } from './order.ts'
import { figuresIn } from './shrunk.ts'

interface PassedOver extends Problem {
  readonly backup: string
  /** Missing if its manifest can't be read. */
  readonly assessed?: AssessedBackup
}

export interface NewestGood {
  readonly newest: AssessedBackup | undefined
  /** Those that are not good, newest first. Without `newest`, all that were looked at. */
  readonly passedOver: readonly PassedOver[]
}

/** A month of nights. If none of them will do, reading the manifests of years would not help. */
const maxLookedAt = 31

/** @param fits whether a good backup is of use here. @throws StoreError */
export async function findNewestGood(
  catalog: Catalog,
  fits: (backup: AssessedBackup) => boolean = () => true,
): Promise<NewestGood> {
  const passedOver: PassedOver[] = []
  let lookedAt = 0
  for await (const entry of catalog.newestFirst()) {
    const problem = backupProblem(entry)
    if (entry.is === 'whole' && !problem && fits(entry)) return { newest: entry, passedOver }
    if (problem) passedOver.push({ backup: entry.backup, ...problem, ...(entry.is === 'whole' && { assessed: entry }) })
    if (++lookedAt >= maxLookedAt) break
  }
  return { newest: undefined, passedOver }
}

export function backupProblem(entry: OwnEntry): Problem | undefined {
  if (entry.is === 'damaged') return damage(`its manifest is damaged: ${entry.why}`)
  return entry.is === 'archived' ? { kind: 'archived', brief: 'archived', why: 'it is archived' } : entry.problem
}

/**
 * The good backups before this one, newest first, until each of its figures is found in one: what `findLosses` needs.
 * If it is not trusted itself, those with the same problem count, too.
 * @throws StoreError
 */
export async function findEarlier(catalog: Catalog, after: AssessedBackup): Promise<readonly AssessedBackup[]> {
  const wanted = new Set(figuresIn(after.manifest).keys())
  const earlier: AssessedBackup[] = []
  let lookedAt = 0
  for await (const entry of catalog.newestFirst()) {
    if (oldestFirst(entry, after) >= 0) continue
    if (entry.is === 'whole' && (!entry.problem || entry.problem.kind === after.problem?.kind)) {
      earlier.push(entry)
      for (const figure of figuresIn(entry.manifest).keys()) wanted.delete(figure)
    }
    if ((earlier.length > 0 && wanted.size === 0) || ++lookedAt >= maxLookedAt) break
  }
  return earlier
}

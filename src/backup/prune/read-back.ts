// Repeats the retention decision right before a backup is deleted, and reads back the backups that the decision relies
// on.
import { because } from '../../base/errors.ts'
import { listSome } from '../../base/text/list-some.ts'
import type { World } from '../../cluster/context/world.ts'
import { catalogOf } from '../../cluster/discovery/newest-backup.ts'
import type { RetentionRules } from '../../plan/actions.ts'
import { damage, formatDamagedObject } from '../../store/assessment.ts'
import { readManifest } from '../../store/backups.ts'
import { type AssessedBackup, type KnownBackups, nothingKnown } from '../../store/catalog.ts'
import { shrinking } from '../../store/shrunk.ts'
import { type Store, StoreError } from '../../store/store.ts'
import { readStoreClock } from '../../store/store-clock.ts'
import { damagedAmong } from '../../store/verify-backup.ts'
import { recordDamage } from '../verify/record-damage.ts'
import { decideRetention, type PruneRules } from './decide.ts'

type ReadBack = { readonly is: 'intact' } | { readonly is: 'damaged' | 'unreadable' | 'gone'; readonly why: string }

/** Everything that one prune has read from one store so far. */
interface Memory {
  readonly known: KnownBackups
  readonly readBacks: Map<string, ReadBack>
  storeTime?: Promise<Date | undefined>
}

const memories = new WeakMap<World, Memory>()

function memoryOf(world: World): Memory {
  const memory = memories.get(world) ?? { known: nothingKnown(), readBacks: new Map() }
  memories.set(world, memory)
  return memory
}

export const pruneRulesOf = ({ file }: Pick<World, 'file'>, rules: RetentionRules): PruneRules => ({
  keep: rules.keep,
  zone: rules.zone,
  shrinkLimit: file.checks.limits[shrinking.id],
})

/**
 * Returns the reason to keep the backup, or undefined if it may be deleted.
 * @throws StoreError if the store does not answer
 */
export async function whyKept(
  world: World,
  store: Store,
  { backup, rules }: { readonly backup: string; readonly rules: RetentionRules },
  say: (text: string) => void,
): Promise<string | undefined> {
  const memory = memoryOf(world)
  const { known, readBacks } = memory
  const listed = (await (await catalogOf({ ...world, store: async () => store }, { known })).all()).assessed

  const decide = (now: Date, isUnreadable: (result: ReadBack | undefined) => boolean) => {
    const assessed = listed.map(one => {
      const result = readBacks.get(one.backup)
      return result?.is === 'damaged' || result?.is === 'gone' ? { ...one, problem: damage(result.why) } : one
    })
    const unreadable = new Set(listed.flatMap(one => (isUnreadable(readBacks.get(one.backup)) ? one.backup : [])))
    const { decisions, reliedOn } = decideRetention(assessed, pruneRulesOf(world, rules), now, unreadable)
    const decision = decisions.find(one => one.backup === backup)
    const notCounted = assessed.find(one => one.backup === backup)?.problem?.why ?? 'it is gone'
    return { reliedOn, reason: decision ? (decision.isKept ? decision.because : undefined) : notCounted }
  }
  const whyKeptAt = async (now: Date): Promise<string | undefined> => {
    for (;;) {
      const { reason, reliedOn } = decide(now, result => result?.is === 'unreadable')
      const unread = reliedOn.find(one => !readBacks.has(one.backup))
      if (reason !== undefined || !unread) return reason
      say(`reading back ${unread.backup}`)
      readBacks.set(unread.backup, await readBack(world, store, unread))
    }
  }

  const reason = await whyKeptAt(new Date())
  if (reason !== undefined) return reason
  // This host's clock may be ahead of the store's. Reading the store's clock needs a write, so do it only if an earlier
  // time could keep the backup.
  if (decide(new Date(0), result => result?.is !== 'intact').reason === undefined) return undefined
  memory.storeTime ??= readStoreClock(store)
  const byStore = await whyKeptAt((await memory.storeTime) ?? new Date())
  return byStore && `${byStore}, by the store's clock`
}

/** Compares the checksums of the stored bytes, which needs no key. */
async function readBack(world: World, store: Store, { backup, manifest }: AssessedBackup): Promise<ReadBack> {
  const { name } = world.file.cluster
  try {
    const damaged = await damagedAmong(store, name, manifest, manifest.objects)
    if (damaged.length === 0) return { is: 'intact' }
    if (!('manifest' in (await readManifest(store, name, backup)))) return { is: 'gone', why: 'it is gone' }
    await recordDamage(world, store, backup)
    return { is: 'damaged', why: listSome(damaged.map(formatDamagedObject)) }
  } catch (error) {
    if (!(error instanceof StoreError) || ['unreachable', 'busy', 'no-such-place'].includes(error.trouble)) throw error
    return { is: 'unreadable', why: because(error) }
  }
}

/** The backups that this prune has found damaged, or could not read. */
export const failedReadBacks = (world: World): readonly { readonly backup: string; readonly says: string }[] =>
  [...memoryOf(world).readBacks].flatMap(([backup, result]) => {
    if (result.is === 'damaged') return { backup, says: `is damaged: ${result.why}` }
    return result.is === 'unreadable' ? { backup, says: `can't be read back: ${result.why}` } : []
  })

// Finds alternatives to a backup that can't be restored: its copy in another store, or another backup.
import { because } from '../../base/errors.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import { adviceFor, inStore, storeNameOf, storeNames, withStoreTimeLimit } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import { versionsNow } from '../../cluster/discovery/dcos-versions.ts'
import { catalogOf } from '../../cluster/discovery/newest-backup.ts'
import type { MadeFrom } from '../../plan/types.ts'
import { assessBackup, mayRestore } from '../../store/assessment.ts'
import type { AssessedBackup, Catalog } from '../../store/catalog.ts'
import { findNewestGood } from '../../store/newest-good.ts'
import { oldestFirst } from '../../store/order.ts'
import { objectsFor, type What } from '../../store/restorable.ts'
import { damagedAmong } from '../../store/verify-backup.ts'
import { parseOnly } from './options.ts'
import { lacksEncryption } from './trusted-backup.ts'

type Asked = Extract<MadeFrom, { command: 'restore' }>

interface Search {
  readonly what: What
  /** The backup that can't be restored from the store in use, if its name is known. */
  readonly failed: string | undefined
  readonly fits: (backup: AssessedBackup) => boolean
}

interface Candidate {
  readonly store: string
  readonly backup: AssessedBackup
}

interface Found {
  readonly store: string
  readonly hasCopy: boolean
  /** The store's newest suitable good backup, and a newer suitable one that is flawed. */
  readonly candidates: readonly Candidate[]
  readonly trouble?: string
}

/**
 * Returns suggestions, best first. It only names backups that it has seen in a store.
 * @param damaged the name of the backup that turned out to be damaged
 */
export async function findAlternatives(world: World, asked: Asked, damaged?: string): Promise<readonly string[]> {
  const { what } = parseOnly(asked.only)
  const running = await versionsNow(world)
  const fits = (one: AssessedBackup) =>
    one.signed.by === 'trusted' &&
    !lacksEncryption(world.file, one.manifest) &&
    mayRestore(assessBackup(one, { running }), what)
  const search = { what, failed: damaged ?? asked.backup ?? undefined, fits }
  const used = storeNameOf(world)
  const found = await Promise.all(
    [used, ...storeNames(world).filter(name => name !== used)].map(store =>
      searchStore(inStore(world, store), search, store !== used).catch(
        (error: unknown): Found => ({ store, hasCopy: false, candidates: [], trouble: because(error) }),
      ),
    ),
  )
  // The sort is stable, so among copies of one backup the current store's comes first.
  const all = found.flatMap(one => one.candidates).toSorted((a, b) => oldestFirst(b.backup, a.backup))
  const good = all.find(({ backup }) => !backup.problem)
  const flawed = all.find(({ backup }) => backup.problem && (!good || oldestFirst(backup, good.backup) > 0))
  const command = ({ store, backup }: Candidate) => adviceFor(store, commandFor(asked, backup.backup))
  const advice = [
    ...found.flatMap(({ store, hasCopy }) => (hasCopy ? `use another store: add  --store ${store}` : [])),
    ...(good ? [`restore the newest good backup instead:  ${command(good)}`] : []),
    ...(flawed
      ? [`restore a backup that is ${flawed.backup.problem?.brief}, but has what you need:  ${command(flawed)}`]
      : []),
  ]
  return [
    ...(advice.length > 0 ? advice : ['there is no other good backup that this can be restored from']),
    ...found.flatMap(({ store, trouble }) =>
      trouble ? `store ${store} may have one, but can't be read: ${trouble}` : [],
    ),
  ]
}

async function searchStore(world: World, search: Search, isOther: boolean): Promise<Found> {
  const store = storeNameOf(world)
  const catalog = await withStoreTimeLimit(catalogOf(world))
  const isCandidate = (one: AssessedBackup) => one.backup !== search.failed && search.fits(one)
  const { newest, passedOver } = await findNewestGood(catalog, isCandidate)
  const flawed = passedOver.flatMap(({ assessed }) => assessed ?? []).find(isCandidate)
  return {
    store,
    hasCopy: isOther && (await hasIntactCopy(world, catalog, search)),
    candidates: [newest, flawed].flatMap(backup => (backup ? { store, backup } : [])),
  }
}

/** Reads the copy's bytes, because a listing doesn't reveal corruption. */
async function hasIntactCopy(world: World, catalog: Catalog, { what, failed, fits }: Search): Promise<boolean> {
  const copy = failed === undefined ? undefined : await catalog.get(failed)
  if (copy?.is !== 'whole' || !fits(copy)) return false
  const needed = objectsFor(copy.manifest, what)
  return (await damagedAmong(await world.store(), world.file.cluster.name, copy.manifest, needed)).length === 0
}

/** Leaves out `--at`, because another backup covers other states. */
function commandFor({ only, into, how, identity }: Asked, backup: string): string {
  const flags = [
    `--only ${quoteIfNeeded(only)}`,
    ...(how === 'merge' ? [] : [`--how ${how}`]),
    ...(into === null ? [] : [`--into ${quoteIfNeeded(into)}`]),
    ...(identity === null ? [] : [`--identity ${quoteIfNeeded(identity)}`]),
  ]
  return `dcosctl restore ${backup} ${flags.join(' ')}`
}

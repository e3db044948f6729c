// Chooses the store to read a backup from, if nobody has named one.
import { because } from '../../base/errors.ts'
import { toStderr } from '../../base/text/terminal.ts'
import { foldText } from '../../base/text/wrap.ts'
import { mainStore } from '../../cluster/config/schema.ts'
import { copyNames, inStore, withStoreTimeLimit } from '../../cluster/context/stores.ts'
import type { WithStore } from '../../cluster/context/world.ts'
import { catalogOf } from '../../cluster/discovery/newest-backup.ts'
import { backupFolder } from '../../store/backup-folder.ts'
import { findNewest } from '../../store/catalog.ts'
import { isBackupId, manifestName } from '../../store/manifest.ts'
import { findNewestGood } from '../../store/newest-good.ts'
import { type Dated, oldestFirst } from '../../store/order.ts'
import { hasObject, wasRemoved } from '../../store/removed.ts'

export interface Located {
  /** The name as given, or the name that `latest` resolved to. */
  readonly backup: string
  /** The store to read from. Undefined means the main store, when no store was named. */
  readonly store: string | undefined
  /** Another store was chosen because the main one does not answer. */
  readonly isMainDown?: boolean
}

/**
 * Chooses the main store, unless it lacks the backup or another store has a newer good one. Prints a note on stderr if
 * it chooses another store. A backup that was deliberately removed from the main store is not taken from elsewhere.
 */
export async function locateBackup(world: WithStore, backup = 'latest', store?: string): Promise<Located> {
  if (store !== undefined || copyNames(world).length === 0) return { backup, store }
  const found = backup === 'latest' ? await findLatest(world) : await findNamed(world, backup)
  if (!found) return { backup, store }
  const why = found.mainError === undefined ? 'lacks it' : `can't be read (${because(found.mainError)})`
  say(`Using ${found.backup} from store ${found.store}, as with --store ${found.store}: ${mainStore} ${why}.`)
  return { backup: found.backup, store: found.store, isMainDown: found.mainError !== undefined }
}

const say = (text: string): void => toStderr(`${foldText(text).join('\n')}\n`)

interface Elsewhere {
  readonly backup: string
  readonly store: string
  readonly mainError: unknown
}

async function findLatest(world: WithStore): Promise<Elsewhere | undefined> {
  const [main, ...copies] = await Promise.all([
    attempt(catalogOf(world).then(async catalog => ({ catalog, newest: await findNewest(catalog) }))),
    ...copyNames(world).map(async store => {
      const { value, error } = await attempt(catalogOf(inStore(world, store)).then(findNewestGood))
      if (!value) say(`Warning: store ${store} may have a newer backup, but can't be read: ${because(error)}.`)
      return value?.newest ? [{ store, backup: value.newest.backup, takenAt: value.newest.takenAt }] : []
    }),
  ])
  const isLacked = async (one: Dated) =>
    !main.value ||
    ((!main.value.newest || oldestFirst(one, main.value.newest) > 0) &&
      !(await main.value.catalog.get(one.backup)) &&
      !(await isRemovedFromMain(world, one.backup)))
  for (const one of copies.flat().toSorted((a, b) => oldestFirst(b, a)))
    if (await isLacked(one)) return { ...one, mainError: main.error }
  return undefined
}

async function findNamed(world: WithStore, backup: string): Promise<Elsewhere | undefined> {
  if (!isBackupId(backup)) return undefined
  const key = backupFolder(world.file.cluster, backup) + manifestName
  const isIn = async (name: string) => hasObject(await inStore(world, name).store(), key)
  const main = await attempt(isIn(mainStore).then(is => is || isRemovedFromMain(world, backup)))
  if (main.value) return undefined
  for (const store of copyNames(world))
    if ((await attempt(isIn(store))).value) return { backup, store, mainError: main.error }
  return undefined
}

const isRemovedFromMain = async (world: WithStore, backup: string): Promise<boolean> =>
  wasRemoved(await world.store(), world.file.cluster.name, backup)

const attempt = <T>(look: Promise<T>): Promise<{ readonly value?: T; readonly error?: unknown }> =>
  withStoreTimeLimit(look).then(
    value => ({ value }),
    (error: unknown) => ({ error }),
  )

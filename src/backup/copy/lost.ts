// Detects that a store has lost the newest backup that this host wrote, for example because a share is not mounted.
import { because } from '../../base/errors.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import type { Does } from '../../cluster/context/does.ts'
import {
  adviceFor,
  copyNames,
  inStore,
  storeNameOf,
  storeNames,
  storeSettings,
  withStoreTimeLimit,
} from '../../cluster/context/stores.ts'
import type { WithStore } from '../../cluster/context/world.ts'
import { catalogOf } from '../../cluster/discovery/newest-backup.ts'
import { backupFolder } from '../../store/backup-folder.ts'
import { findNewest } from '../../store/catalog.ts'
import { findDeletedBackupsHint } from '../../store/deleted-backups.ts'
import { manifestName } from '../../store/manifest.ts'
import { datedByName, oldestFirst } from '../../store/order.ts'
import { hasObject, wasRemoved } from '../../store/removed.ts'
import { findWrittenByRelease, readWritten, updateWritten } from './written.ts'

export interface LostBackup {
  readonly backup: string
  /** True if the store is available again, and the backup was written while it was unavailable. */
  readonly isHidden: boolean
}

/**
 * Returns the backup that this host wrote to the store and that is no longer there, if any.
 * @param newBackup a backup that was just written, and so does not count as a newer one
 * @throws StoreError
 */
export async function findLostBackup(world: WithStore, newBackup?: string): Promise<LostBackup | undefined> {
  const [store, { cluster }] = [await world.store(), world.file]
  const has = (backup: string) => hasObject(store, backupFolder(cluster, backup) + manifestName)
  const isRemoved = (backup: string) => wasRemoved(store, cluster.name, backup)
  const written = (await readWritten(world)).stores[store.where]
  const newest = written?.newest ?? (await findWrittenByRelease(world, store.where))
  if (newest === undefined || (newest === newBackup && !written?.lost)) return undefined
  const earlier = written?.lost
  const isEarlierBack = earlier !== undefined && (await has(earlier))
  if ((await has(newest)) || (await isRemoved(newest))) {
    const isStillLost = earlier !== undefined && !isEarlierBack && !(await isRemoved(earlier))
    return isStillLost ? { backup: earlier, isHidden: false } : undefined
  }
  const other = await findNewest(await catalogOf(world), newBackup)
  // A newer backup explains the gap, because prune deletes a backup only if there is a newer one. Released versions
  // also left no record of a removal.
  if (other && (!written || oldestFirst(other, datedByName(newest)) > 0)) return undefined
  return { backup: newest, isHidden: isEarlierBack }
}

/**
 * Records on this host that the backup was written. An earlier loss stays in the record, because the new backup would
 * hide it.
 * @throws StoreError, or if the disk fails
 */
export async function recordWritten(world: WithStore, backup: string): Promise<void> {
  if (world.stateFolder === undefined) return
  const { where } = await world.store()
  const loss = await findLostBackup(world, backup)
  const entry = { newest: backup, ...(loss && !loss.isHidden && { lost: loss.backup }) }
  await updateWritten(world, ({ stores }) => ({ stores: { ...stores, [where]: entry } }))
}

/** Wraps the `take-backup` handler so that every run, including an upgrade, records the backup it wrote. */
export const recordingWritten = (takeBackup: Does<'take-backup'>): Does<'take-backup'> => ({
  ...takeBackup,
  async perform(action, world, context) {
    const result = await takeBackup.perform(action, world, context)
    await recordWritten(world, context.run).catch(error => context.say(`not recorded on this host: ${because(error)}`))
    return result
  },
})

/** Clears the record of a lost backup, after the operator has refilled the store. */
export async function forgetLoss(world: WithStore): Promise<void> {
  if (!(await findLostBackup(world))) return
  const { where } = await world.store()
  const newest = (await findNewest(await catalogOf(world)))?.backup
  if (newest !== undefined) await updateWritten(world, ({ stores }) => ({ stores: { ...stores, [where]: { newest } } }))
}

export interface StoreProblem {
  readonly says: string
  readonly next: readonly string[]
}

/**
 * Describes a lost backup and suggests what to do.
 * @param isBeingFilled if true, only the suggestions about the cause are included
 */
export async function describeLoss(
  world: WithStore,
  { backup, isHidden }: LostBackup,
  isBeingFilled = false,
): Promise<StoreProblem> {
  const [store, name] = [await world.store(), storeNameOf(world)]
  const place = copyNames(world).length > 0 ? `store ${name} (${store.where})` : store.where
  const says = `Backup ${backup}, which this host wrote, is no longer in ${place}.`
  if (isHidden)
    return {
      says: `${says} It was written while the store was away, and may be in the folder under the mount.`,
      next: ['take a new backup:  dcosctl backup'],
    }
  const isDirectory = 'directory' in (storeSettings(world) ?? {})
  const hint = await findDeletedBackupsHint(store)
  const [other] = storeNames(world).filter(each => each !== name)
  const repairs = [
    ...(other === undefined ? [] : [`if the store was emptied, fill it again:  dcosctl backup copy --from ${other}`]),
    adviceFor(name, `if the backup is gone for good, say so:  dcosctl backup remove ${backup} --reason '…'`),
  ]
  return {
    says: [says, ...(isDirectory ? ['Is it mounted?'] : []), ...(hint ? [hint.says] : [])].join(' '),
    next: [
      ...(isDirectory
        ? [`if it is a share, mount it; see what is there now:  findmnt -T ${quoteIfNeeded(store.where)}`]
        : []),
      ...(hint ? [hint.next] : []),
      ...(isBeingFilled ? [] : repairs),
    ],
  }
}

interface FoundLoss extends LostBackup {
  readonly store: string
}

/** Returns the lost backup of each store that has one. Stores that don't answer are skipped. */
export async function findLostBackups(world: WithStore, names = storeNames(world)): Promise<readonly FoundLoss[]> {
  const found = names.map(async store => {
    const loss = await withStoreTimeLimit(findLostBackup(inStore(world, store))).catch(() => undefined)
    return loss ? [{ ...loss, store }] : []
  })
  return (await Promise.all(found)).flat()
}

export async function describeFoundLosses(
  world: WithStore,
  losses: readonly FoundLoss[],
  isBeingFilled: (loss: FoundLoss) => boolean = () => false,
): Promise<readonly StoreProblem[]> {
  const described = losses.map(loss =>
    withStoreTimeLimit(describeLoss(inStore(world, loss.store), loss, isBeingFilled(loss))).catch(() => []),
  )
  return (await Promise.all(described)).flat()
}

export const describeLosses = async (world: WithStore, names?: readonly string[]): Promise<readonly StoreProblem[]> =>
  describeFoundLosses(world, await findLostBackups(world, names))

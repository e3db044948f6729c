// Makes sure that a run uses the store and the backup that its plan names.

import { Failed } from '../../base/errors.ts'
import type { Store } from '../../store/store.ts'
import { copyNames, inStore } from './stores.ts'
import type { World } from './world.ts'

export async function plannedStore(world: World, meant: string): Promise<Store> {
  const store = await world.store()
  if (store.where === meant) return store
  for (const name of copyNames(world)) {
    const copy = await inStore(world, name).store()
    if (copy.where === meant) return copy
  }
  throw new Failed(`the plan says ${meant}, the cluster file now says ${store.where}`)
}

export const replacedBackup = (backup: string): Error =>
  new Failed(`${backup} is not the one that was shown: it was replaced`)

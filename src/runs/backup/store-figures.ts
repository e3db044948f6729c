// Computes the metrics of each store.

import type { StoreState } from '../../backup/copy/store-states.ts'
import { readWritten } from '../../backup/copy/written.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { inStore, storeNames } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import { withWorldOf } from '../../cluster/open.ts'
import { takenAt } from '../../store/manifest.ts'
import type { StoreFigures } from '../notify/night.ts'

/** Returns the values that this host has saved, for use during a backup and for a store that does not answer. */
export function rememberedFigures(file: ClusterFile, environment: NodeJS.ProcessEnv): Promise<readonly StoreFigures[]> {
  const remember = async (world: World, name: string): Promise<StoreFigures> => {
    const written = (await readWritten(world)).stores[(await inStore(world, name).store()).where]
    return { name, newestAt: written && takenAt(written.newest).toISOString(), hasLost: written?.lost !== undefined }
  }
  const rememberAll = (world: World) =>
    Promise.all(storeNames(world).map(name => remember(world, name).catch(() => ({ name }))))
  return file.notify.textfile === undefined ? Promise.resolve([]) : withWorldOf(file, rememberAll, environment)
}

export const figuresOf = (
  states: readonly StoreState[],
  remembered: readonly StoreFigures[],
): readonly StoreFigures[] =>
  states.map(({ name, newest, problem }) => {
    if (newest !== undefined)
      return { name, isUp: true, newestAt: newest?.finished ?? null, hasLost: problem?.kind === 'lost' }
    const before = remembered.find(one => one.name === name)
    return { ...before, name, isUp: false, newestAt: before?.newestAt ?? null }
  })

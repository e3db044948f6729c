// Computes the metrics of each store.

import type { StoreHealthStatus } from '../../backup/copy/store-states.ts'
import { readWrittenBackupsStateFile } from '../../backup/copy/written-backups.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getContextForStore, listStoreNames } from '../../cluster/context/stores.ts'
import { withClusterFromFile } from '../../cluster/open.ts'
import { parseBackupIdTime } from '../../store/manifest.ts'
import type { StoreMetrics } from '../notify/backup-notice.ts'

/** Returns the values that this host has saved, for use during a backup and for a store that does not answer. */
export function readCachedStoreMetrics(
  file: ClusterFile,
  environment: NodeJS.ProcessEnv,
): Promise<readonly StoreMetrics[]> {
  const remember = async (ctx: ClusterContext, name: string): Promise<StoreMetrics> => {
    const written = (await readWrittenBackupsStateFile(ctx)).stores[(await getContextForStore(ctx, name).store()).where]
    return {
      name,
      newestAt: written && parseBackupIdTime(written.newest).toISOString(),
      hasLost: written?.lost !== undefined,
    }
  }
  const rememberAll = (ctx: ClusterContext) =>
    Promise.all(listStoreNames(ctx).map(name => remember(ctx, name).catch(() => ({ name }))))
  return file.notify.textfile === undefined ? Promise.resolve([]) : withClusterFromFile(file, rememberAll, environment)
}

export const buildStoreMetrics = (
  states: readonly StoreHealthStatus[],
  remembered: readonly StoreMetrics[],
): readonly StoreMetrics[] =>
  states.map(({ name, newest, problem }) => {
    if (newest !== undefined)
      return { name, isUp: true, newestAt: newest?.finished ?? null, hasLost: problem?.kind === 'lost' }
    const before = remembered.find(one => one.name === name)
    return { ...before, name, isUp: false, newestAt: before?.newestAt ?? null }
  })

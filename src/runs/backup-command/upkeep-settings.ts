// What the cluster file and a schedule's flags say about the upkeep. Pure.

import type { ClusterFile } from '../../cluster/config/schema.ts'
import { listStoreNames } from '../../cluster/context/stores.ts'

/** @param unprunedStores the stores in which the schedule's trial could not delete */
export function listPrunedStores(file: ClusterFile, unprunedStores: readonly string[]): readonly string[] {
  if (!file.retention || !file.schedule.prune) return []
  return listStoreNames({ file }).filter(name => !unprunedStores.includes(name))
}

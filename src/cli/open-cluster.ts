// Opens the cluster for one command, and closes it afterwards.

import type { ClusterFile } from '../cluster/config/schema.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { createClusterContext } from '../cluster/context/open.ts'
import { addLockSuggestions } from '../cluster/lock/advice.ts'
import { explainOutageByActiveRun } from '../cluster/lock/explain-outage.ts'
import { type ConfigFlag, loadConfig } from './load-config.ts'
import { terminalReporter } from './terminal-reporter.ts'

/**
 * Loads the cluster file and runs `useCluster` with the cluster. If it fails while another run holds the lock, the
 * error says so.
 */
export async function withCluster<T>(flags: ConfigFlag, useCluster: (ctx: ClusterContext) => Promise<T>): Promise<T> {
  return withClusterFromFile(await loadConfig(flags), useCluster)
}

/** Like `withCluster`, for a cluster file that is already loaded. */
export async function withClusterFromFile<T>(
  clusterFile: ClusterFile,
  useCluster: (ctx: ClusterContext) => Promise<T>,
  processEnv = process.env,
): Promise<T> {
  await using ctx = createClusterContext(clusterFile, processEnv, terminalReporter)
  try {
    return await useCluster(ctx)
  } catch (error) {
    throw addLockSuggestions(await explainOutageByActiveRun(ctx, error), clusterFile.cluster)
  }
}

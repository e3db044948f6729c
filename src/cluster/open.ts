// Opens the cluster for one command, and closes it afterwards.
import type { ClusterFile } from './config/schema.ts'
import { openWorld } from './context/open.ts'
import { type ConfigFlag, loadConfig } from './context/open-store.ts'
import type { World } from './context/world.ts'
import { withAdvice } from './lock/advice.ts'
import { explainOutage } from './lock/explain-outage.ts'

/**
 * Loads the cluster file and runs `work` with the cluster. If it fails while another run holds the lock, the error says
 * so.
 */
export async function withWorld<T>(flags: ConfigFlag, work: (world: World) => Promise<T>): Promise<T> {
  return withWorldOf(await loadConfig(flags), work)
}

/** Like `withCluster`, for a cluster file that is already loaded. */
export async function withWorldOf<T>(
  file: ClusterFile,
  work: (world: World) => Promise<T>,
  environment = process.env,
): Promise<T> {
  const world = openWorld(file, environment)
  try {
    return await work(world)
  } catch (error) {
    throw withAdvice(await explainOutage(world, error), file.cluster)
  } finally {
    await world.close()
  }
}

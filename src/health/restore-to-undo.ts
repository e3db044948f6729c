// Finds the restore whose rollback would bring back a scheduler's knowledge of volumes.

import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { getRunsFolder, listRuns } from '../engine/runs.ts'
import { listDeactivatedForVolumes } from '../operations/restore/outcome.ts'
import { getRunbookTraits } from '../plan/runbooks.ts'
import type { NodeName } from '../plan/types.ts'

/** A volume that an older restore had left to the offers would be gone by now. */
const recentMs = 7 * 86_400_000

/** Returns the last run of this host that has replaced all of ZooKeeper, unless that was a recovery, or long ago. */
export async function findRestoreToUndo(
  { file }: Pick<ClusterContext, 'file'>,
  agents: readonly NodeName[],
): Promise<string | undefined> {
  const runs = await listRuns(getRunsFolder(process.env, file.cluster.name)).catch(() => [])
  const last = runs
    .flatMap(run => ('state' in run ? [run] : []))
    .filter(
      ({ state: { plan } }) => getRunbookTraits(plan).keepsZookeeperData || getRunbookTraits(plan).replacesMasters,
    )
    .toSorted((a, b) => a.startedAt.localeCompare(b.startedAt))
    .at(-1)
  if (last?.state.status.is !== 'finished' || !getRunbookTraits(last.state.plan).keepsZookeeperData) return undefined
  const hasKeptThem = listDeactivatedForVolumes(last.state).some(({ node }) => agents.includes(node))
  return hasKeptThem || Date.now() - Date.parse(last.startedAt) < recentMs ? last.run : undefined
}

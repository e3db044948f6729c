// Finds the restore whose rollback would bring back a scheduler's knowledge of volumes.

import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { getRunsFolder, listRuns } from '../engine/runs.ts'
import { listDeactivatedForVolumes } from '../operations/restore/outcome.ts'
import { getRunbookTraits, isRestoreRunbook } from '../plan/runbooks.ts'
import type { NodeName } from '../plan/types.ts'

/** A volume that an older restore had left to the offers would be gone by now. */
const recentMs = 7 * 86_400_000

/**
 * Returns the last run of this host that has replaced all of ZooKeeper, unless that was a recovery, was long ago, or a
 * later restore may be the cause.
 */
export async function findRestoreToUndo(
  { file }: Pick<ClusterContext, 'file'>,
  agents: readonly NodeName[],
): Promise<string | undefined> {
  const runs = await listRuns(getRunsFolder(process.env, file.cluster.name)).catch(() => [])
  const begun = runs
    .flatMap(run => ('state' in run ? [run] : []))
    .toSorted((a, b) => a.startedAt.localeCompare(b.startedAt))
  const last = begun.findLast(
    ({ state: { plan } }) => getRunbookTraits(plan).keepsZookeeperData || getRunbookTraits(plan).replacesMasters,
  )
  if (last?.state.status.is !== 'finished' || !getRunbookTraits(last.state.plan).keepsZookeeperData) return undefined
  const laterRestores = begun.slice(begun.indexOf(last) + 1).filter(({ state }) => isRestoreRunbook(state.plan.runbook))
  const hasKeptThem = ({ state }: typeof last): boolean =>
    listDeactivatedForVolumes(state).some(({ node }) => agents.includes(node))
  if (laterRestores.some(hasKeptThem)) return undefined
  const isRecent = laterRestores.length === 0 && Date.now() - Date.parse(last.startedAt) < recentMs
  return hasKeptThem(last) || isRecent ? last.run : undefined
}

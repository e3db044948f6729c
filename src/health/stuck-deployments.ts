// Finds stuck deployments, why they are stuck, and the last backup before them.
import type { Deployment } from '../clients/marathon/marathon.ts'
import { waitingDeployments } from '../clients/marathon/waiting-deployments.ts'
import type { World } from '../cluster/context/world.ts'
import { leadingMarathon } from '../cluster/discovery/marathon.ts'
import { lastBackupBefore } from '../cluster/discovery/newest-backup.ts'

/** The id of the health check and its default limit in minutes, which is our own choice. */
export const stuckAfter = { id: 'deployments-end', usual: 15 }

export interface StuckDeployment {
  readonly id: string
  readonly since: string
  readonly apps: readonly string[]
  /** The reason why the deployment is waiting, if Marathon reports one. */
  readonly why: string | undefined
  readonly lastGoodBackup: string | undefined
}

export async function stuckDeployments(
  world: World,
  running: readonly Deployment[],
): Promise<readonly StuckDeployment[]> {
  const limit = (world.file.checks.limits[stuckAfter.id] ?? stuckAfter.usual) * 60_000
  const old = running.filter(({ version }) => Date.now() - Date.parse(version ?? '') > limit)
  const [first] = old.flatMap(({ version }) => version ?? []).toSorted()
  if (first === undefined) return []
  const [waiting, lastGoodBackup] = await Promise.all([
    leadingMarathon(world).then(
      ({ marathon }) => waitingDeployments(marathon, old),
      () => [],
    ),
    lastBackupBefore(world, first),
  ])
  return old.map(({ id, version: since = first, affectedApps, affectedPods }) => ({
    id,
    since,
    apps: [...affectedApps, ...affectedPods],
    why: waiting.find(each => each.id === id)?.reason,
    lastGoodBackup,
  }))
}

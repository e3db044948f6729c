// Finds the host folders that a blue-green or canary deployment would leave behind.

import { fetchRunningTasks } from '../../../clients/marathon/apps.ts'
import type { AppOrPod } from '../../../clients/marathon/apps-in-groups.ts'
import { DefinitionValueWithPath } from '../../../clients/marathon/definition-node.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import { discoverAgents } from '../../../cluster/discovery/mesos/mesos-leader.ts'
import type { Risk } from '../../../plan/risks.ts'
import { sanitizeName } from '../../../plan/values.ts'
import { findDataLeftBehind, type MovingApp, toLeaveDataRisk } from '../left-data.ts'
import { listHostFolders } from '../lint/rules/host-folders.ts'
import { normalizeAppOrPod } from '../lint/workload.ts'

/** @param replacedApps the new definitions of the apps that start beside their old versions */
export async function findLeaveDataRisks(
  ctx: ClusterContext,
  replacedApps: readonly AppOrPod[],
  liveApps: readonly AppOrPod[],
): Promise<readonly Risk[]> {
  const appsWithData = replacedApps.filter(app => liveApps.some(live => live.id === app.id && keepsFolder(live, app)))
  if (appsWithData.length === 0) return []

  const [{ marathon }, agents] = await Promise.all([findMarathonLeader(ctx), discoverAgents(ctx)])
  const movingApps: MovingApp[] = []
  for (const { id, kind, definition } of appsWithData) {
    const tasks = await fetchRunningTasks(marathon, id)
    const nodes = tasks.map(task => agents.find(agent => agent.id === task.agent)?.name ?? sanitizeName(task.host))
    // The new definition decides where the instances can start.
    movingApps.push({ service: { name: id, kind, definition }, nodes })
  }

  const leftDataById = await findDataLeftBehind(ctx, movingApps)
  return [...leftDataById].map(([id, leftData]) => toLeaveDataRisk(id, leftData))
}

/** True if the new version uses a host folder in which the old one has written. */
const keepsFolder = (oldVersion: AppOrPod, newVersion: AppOrPod): boolean =>
  listFolders(newVersion).some(folder => listFolders(oldVersion).includes(folder))

const listFolders = ({ kind, id, definition }: AppOrPod): readonly (string | undefined)[] =>
  listHostFolders(normalizeAppOrPod({ kind, id, top: new DefinitionValueWithPath(definition) })).map(({ text }) => text)

// Names the persistent volumes that go with deleted apps and forgotten agents, in a plan and in the report of its run.

import { errorMessage } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import type { AppOrPod } from '../../clients/marathon/apps-in-groups.ts'
import { DefinitionValueWithPath } from '../../clients/marathon/definition-node.ts'
import { hasPersistentVolumes } from '../../clients/marathon/rules/volumes.ts'
import { fetchReservations, getPersistentVolumeId, getReservationLabel } from '../../clients/mesos/reservations.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getAppOfVolume } from '../../cluster/dcos/scheduler-znodes.ts'
import { formatVolume, suggestCopyingVolumes, type UnknownVolume } from '../../cluster/dcos/volumes.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import { getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { fetchVolumes, readLiveSchedulerZnodes, withWholeFolders } from '../../cluster/discovery/mesos/volumes.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { toLoss, volumesLoss } from '../../plan/losses.ts'
import { addNotes, alsoInReport, listNote, wayBackNote } from '../../plan/notes.ts'
import { type Risk, riskNote } from '../../plan/risks.ts'
import { listActions, type NodeName } from '../../plan/types.ts'
import { toSingleLine } from '../../plan/values.ts'
import { loseVolumesRisk } from '../../plan/volumes.ts'

interface Listing {
  readonly volumes: readonly Pick<UnknownVolume, 'id' | 'service' | 'node' | 'folder'>[]
  /** Why there may be more. */
  readonly gap?: string | undefined
}

/** @param heading states a rule, since the report repeats it also for a run that has not come that far */
async function describeLoss(heading: string, owners: string, listing: Promise<Listing>): Promise<Risk | undefined> {
  const { volumes, gap } = await listing.catch((error): Listing => ({ volumes: [], gap: errorMessage(error) }))
  const items = volumes.map(formatVolume).toSorted()
  if (gap !== undefined) items.push(toSingleLine(`Those of ${owners} could not all be listed: ${gap}`))
  const extent = gap === undefined ? volumes.map(({ id }) => id) : 'unknown'
  const ways = suggestCopyingVolumes(volumes)
  return items.length > 0 ? { name: loseVolumesRisk, description: heading, ways, items, extent } : undefined
}

/** @param deletedIds by default those that the plan's steps remove */
export async function withVolumesOfDeletedApps(
  ctx: ClusterContext,
  plan: DcosPlan,
  liveApps: readonly AppOrPod[],
  deletedIds: readonly string[] = listActions(plan).flatMap(action => (action.type === 'remove-app' ? action.id : [])),
): Promise<DcosPlan> {
  const ids = liveApps
    .filter(
      ({ id, definition }) => deletedIds.includes(id) && hasPersistentVolumes(new DefinitionValueWithPath(definition)),
    )
    .map(({ id }) => id)
  if (ids.length === 0) return plan
  const heading = 'Deleting an app destroys its persistent volumes, with their data'
  const risk = await describeLoss(heading, formatShortList(ids), listVolumesOfApps(ctx, ids))
  if (!risk) return plan
  return addNotes(plan, [alsoInReport(riskNote(risk)), wayBackNote('None for the volumes: no backup has their data.')])
}

async function listVolumesOfApps(ctx: ClusterContext, ids: readonly string[]): Promise<Listing> {
  const [{ volumes, silent }, { info }] = await Promise.all([fetchVolumes(ctx), findMarathonLeader(ctx)])
  // Another Marathon may have an app with the same id.
  const own = volumes.filter(({ frameworkId }) => !info.frameworkId || frameworkId === info.frameworkId)
  const lost = own.flatMap(({ app = '', ...volume }) => (ids.includes(app) ? { ...volume, service: app } : []))
  const silentNodes = formatShortList(silent.map(({ node }) => node))
  return {
    volumes: await withWholeFolders(ctx, lost),
    gap: silentNodes ? `Mesos can't reach ${silentNodes}.` : undefined,
  }
}

/** @param ids the ids of `node` that never come back */
export async function withVolumesOfAgent(ctx: ClusterContext, plan: DcosPlan, node: NodeName, ids: readonly string[]) {
  const keepsDisk = listActions(plan).some(action => action.type === 'mark-agent-gone' && action.mayReturn)
  const heading = `Forgetting an agent gives up its persistent volumes${keepsDisk ? ', whose files stay on its disk' : ''}. Their apps start again with EMPTY ones`
  const risk = await describeLoss(heading, node, listVolumesOfAgent(ctx, node, ids))
  if (!risk) return plan
  // Giving them up is the very job of `agent forget`.
  const note =
    plan.runbook === 'forget-agent'
      ? { ...listNote('loss', heading, risk.items ?? []), losses: [toLoss(volumesLoss, risk.extent)] }
      : riskNote(risk)
  return addNotes(plan, [alsoInReport(note)])
}

/** Lists those of all frameworks. They are named by their ids, since the agent can't say where its folders are. */
async function listVolumesOfAgent(ctx: ClusterContext, node: NodeName, ids: readonly string[]): Promise<Listing> {
  const agents = (await fetchReservations(await getMesosLeaderClient(ctx))).agents.filter(({ id }) => ids.includes(id))
  const reserved = agents
    .flatMap(({ resources }) => resources)
    .flatMap(({ role, resource }) => {
      const id = toSingleLine(getPersistentVolumeId(resource) ?? '')
      const isOfMarathon = getReservationLabel(resource, 'marathon_framework_id') !== undefined
      return id === '' ? [] : { id, service: isOfMarathon ? getAppOfVolume(id) : `the role ${toSingleLine(role)}` }
    })
  // Mesos lists no reservations of an unreachable agent, but their schedulers remember them.
  const unlisted = ids.filter(id => !agents.some(agent => agent.id === id))
  const remembered = (unlisted.length === 0 ? [] : await readLiveSchedulerZnodes(ctx)).flatMap(
    ({ agentId = '', owner: service = '', volumes = [] }) =>
      unlisted.includes(agentId) ? volumes.map(id => ({ id, service })) : [],
  )
  return { volumes: [...reserved, ...remembered].map(volume => ({ ...volume, node, folder: volume.id })) }
}

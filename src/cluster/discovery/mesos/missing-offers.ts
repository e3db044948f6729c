// Asks Mesos why apps get no offers. Marathon can't know: it sees only the offers that it gets.

import { setTimeout as pause } from 'node:timers/promises'
import type { Problem } from '../../../base/findings.ts'
import { fetchInstanceNeeds } from '../../../clients/marathon/instance-needs.ts'
import { listAffectedIds, type MarathonDeployment } from '../../../clients/marathon/marathon.ts'
import { fetchLaunchQueue } from '../../../clients/marathon/queue.ts'
import { findWaitingDeployments, type WaitingDeployment } from '../../../clients/marathon/waiting-deployments.ts'
import { fetchRoles, findOfferObstacle } from '../../../clients/mesos/allocator.ts'
import { fetchStateSummary } from '../../../clients/mesos/cluster-summary.ts'
import { toSingleLine } from '../../../plan/values.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { findMarathonLeader } from '../marathon/marathon.ts'
import { getMesosLeaderClient } from './mesos-leader.ts'

export interface AppWithoutOffers extends Problem {
  readonly appId: string
  /** Such as `/web gets no offers: the role …`. */
  readonly message: string
  readonly suggestion: string
}

/** A healthy scheduler has answered an offer by then. */
const offerAnswerMs = 500

/** Returns those of the apps and pods that wait because of Mesos' allocator. None if Mesos or Marathon can't be asked. */
export const findAppsWithoutOffers = (
  ctx: ClusterContext,
  appIds: readonly string[],
): Promise<readonly AppWithoutOffers[]> =>
  appIds.length === 0 ? Promise.resolve([]) : askAllocator(ctx, appIds).catch(() => [])

async function askAllocator(ctx: ClusterContext, appIds: readonly string[]): Promise<readonly AppWithoutOffers[]> {
  const { marathon, info } = await findMarathonLeader(ctx)
  const [apps, queue] = await Promise.all([fetchInstanceNeeds(marathon), fetchLaunchQueue(marathon)])
  const waiting = apps.filter(({ id, lacksInstances }) => {
    const entry = appIds.includes(id) && (queue.find(({ appId }) => appId === id) ?? lacksInstances)
    if (typeof entry === 'boolean') return entry
    // An instance with volumes has its resources already.
    return entry.waits === 'for-offers' && entry.offerDeclineReason !== 'NoCorrespondingReservationFound'
  })
  if (waiting.length === 0) return []
  const mesos = await getMesosLeaderClient(ctx)
  const frameworkId = info.frameworkId ?? ''
  async function look() {
    const [roles, fetched] = await Promise.all([fetchRoles(mesos), fetchStateSummary(mesos)])
    const [agents, offers] = [fetched.listAgents(), fetched.listOffers()]
    const summary = { listAgents: () => agents, listOffers: () => offers }
    const onlyRole = roles.find(({ frameworks }) => frameworks.includes(frameworkId))?.name ?? '*'
    return waiting.map(({ role = onlyRole, acceptedRoles, needs }) =>
      findOfferObstacle({ frameworkId, role, acceptedRoles, needs }, roles, summary),
    )
  }
  const first = await look()
  const second = first.some(obstacle => obstacle?.kind === 'held') ? await pause(offerAnswerMs).then(look) : first
  return waiting.flatMap(({ id: appId }, index) => {
    const obstacle = second[index]
    if (!obstacle || obstacle.suggestion !== first[index]?.suggestion) return []
    const message = toSingleLine(`${appId} gets no offers: ${obstacle.message}`)
    return { appId, message, suggestion: toSingleLine(obstacle.suggestion) }
  })
}

/** Says what deployments wait for, in the words of Mesos' allocator, or else of Marathon's queue. */
export async function explainWaitingDeployments(
  ctx: ClusterContext,
  deployments: readonly MarathonDeployment[],
): Promise<readonly WaitingDeployment[]> {
  const [withoutOffers, ofMarathon] = await Promise.all([
    findAppsWithoutOffers(ctx, deployments.flatMap(listAffectedIds)),
    findMarathonLeader(ctx).then(
      ({ marathon }) => findWaitingDeployments(marathon, deployments),
      () => [],
    ),
  ])
  return deployments.flatMap(deployment => {
    const app = withoutOffers.find(({ appId }) => listAffectedIds(deployment).includes(appId))
    if (!app) return ofMarathon.filter(({ id }) => id === deployment.id)
    return [{ id: deployment.id, message: app.message, suggestion: app.suggestion }]
  })
}

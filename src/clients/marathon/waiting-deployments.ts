// Explains what Marathon's deployments are waiting for.

import type { Problem } from '../../base/findings.ts'
import { formatShortList } from '../../base/text/format.ts'
import type { HttpService } from '../http/service.ts'
import type { MarathonDeployment } from './marathon.ts'
import { listAffectedIds } from './marathon.ts'
import { fetchLaunchQueue, type LaunchQueueEntry } from './queue.ts'

/** A deployment that can't go on. The message says why it waits. */
export interface WaitingDeployment extends Problem {
  readonly id: string
}

/** Plain words for Marathon's reasons to decline an offer (mesosphere/mesos/NoOfferMatchReason.scala). */
const declineReasonLabels = new Map([
  ['UnfulfilledRole', 'resources of its role'],
  ['UnfulfilledConstraint', 'an agent that satisfies its constraints'],
  ['NoCorrespondingReservationFound', 'the agent with its volumes'],
  ['AgentMaintenance', 'an agent that is not in maintenance'],
  ['InsufficientCpus', 'CPUs'],
  ['InsufficientMemory', 'memory'],
  ['InsufficientDisk', 'disk space'],
  ['InsufficientGpus', 'GPUs'],
  ['InsufficientPorts', 'its ports'],
])

const describeQueueEntry = ({ appId, waits: waitKind, offerDeclineReason = '' }: LaunchQueueEntry): string =>
  waitKind === 'after-failures'
    ? `${appId} keeps failing`
    : `${appId} waits for ${declineReasonLabels.get(offerDeclineReason) ?? 'an offer from Mesos'}`

/**
 * Returns the deployments that can't start an instance, with a reason such as `/shop/web waits for memory`. Empty if
 * Marathon's queue can't be read.
 */
export async function findWaitingDeployments(
  marathon: HttpService,
  deployments: readonly MarathonDeployment[],
): Promise<readonly WaitingDeployment[]> {
  const queueEntryById = new Map((await fetchLaunchQueue(marathon).catch(() => [])).map(entry => [entry.appId, entry]))
  return deployments.flatMap(deployment => {
    const [queueEntry] = listAffectedIds(deployment).flatMap(affectedId => queueEntryById.get(affectedId) ?? [])
    return queueEntry ? [{ id: deployment.id, message: describeQueueEntry(queueEntry) }] : []
  })
}

/** Formats the reasons as a sentence suffix that starts with a colon. Empty if no deployment is waiting. */
export function formatDeploymentWaitReasons(waitingDeployments: readonly Problem[]): string {
  const waitReasons = waitingDeployments.map(({ message }) => message)
  return waitReasons.length > 0 ? `: ${formatShortList(waitReasons, '; ')}` : ''
}

// Explains what Marathon's deployments are waiting for.
import { listSome } from '../../base/text/list-some.ts'
import type { Service } from '../http/service.ts'
import type { Deployment } from './marathon.ts'
import { type Queued, queued } from './queue.ts'

/** Plain words for Marathon's reasons to decline an offer (mesosphere/mesos/NoOfferMatchReason.scala). */
const needs = new Map([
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

const sayWaiting = ({ id, waits, declinedFor = '' }: Queued): string =>
  waits === 'after-failures'
    ? `${id} keeps failing`
    : `${id} waits for ${needs.get(declinedFor) ?? 'an offer from Mesos'}`

/**
 * Returns the deployments that can't start an instance, with a reason such as `/shop/web waits for memory`. Empty if
 * Marathon's queue can't be read.
 */
export async function waitingDeployments(
  marathon: Service,
  running: readonly Deployment[],
): Promise<readonly { readonly id: string; readonly reason: string }[]> {
  const queue = new Map((await queued(marathon).catch(() => [])).map(each => [each.id, each]))
  return running.flatMap(({ id, affectedApps, affectedPods }) => {
    const [waiting] = [...affectedApps, ...affectedPods].flatMap(app => queue.get(app) ?? [])
    return waiting ? [{ id, reason: sayWaiting(waiting) }] : []
  })
}

/** Formats the reasons as a sentence suffix that starts with a colon. Empty if no deployment is waiting. */
export function sayWhyWaiting(waiting: readonly { readonly reason: string }[]): string {
  const reasons = waiting.map(({ reason }) => reason)
  return reasons.length > 0 ? `: ${listSome(reasons, '; ')}` : ''
}

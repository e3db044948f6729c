// Finds out what a lower count would do to the healthy instances of an app or pod.
//
// Marathon ends running instances before those that wait for a place. Each one that it ends makes room for one that
// waits, so a count can go down in steps, with time to start in between.

import { type ComparedApp, isOnlyScaled } from '../../../../runbooks/deploy-apps.ts'
import { formatCount } from '../../../base/text/format.ts'
import type { AppOrPodKind } from '../../../clients/marathon/rules/validate-and-normalize.ts'
import { endsRunningInstancesFirst, fetchWaitingCounts } from '../../../clients/marathon/waiting-instances.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import type { RunKnowledge } from '../../../cluster/discovery/marathon/serving-evidence.ts'
import { fetchTaskSnapshot } from '../../../cluster/discovery/marathon/task-snapshot.ts'
import { countSpare, type Service } from '../../../plan/facts/services.ts'
import { getServiceKey } from '../../../plan/facts/task-ledger.ts'
import { type KeyNote, stopNote } from '../../../plan/notes.ts'
import { getAppOutageRisk, riskNote } from '../../../plan/risks.ts'

export interface CountChange {
  readonly kind: AppOrPodKind
  readonly id: string
  readonly newCount: number
  /** Set if Marathon makes the change by itself, so that it can't go in steps. It says why, as a sentence. */
  readonly whyAtOnce?: string
}

export interface AppInstances {
  readonly service: Service
  /** Those in Marathon's queue. An instance stays there until its agent has reported on it. */
  readonly waitingCount: number
  /** Those that run or wait. They are more than the app's count until the last step has ended its instances. */
  readonly totalCount: number
}

/** A change that would end healthy instances in the place of waiting ones. */
export interface Lowering extends CountChange, AppInstances {
  /** The new count, less what the app can spare. */
  readonly minServingCount: number
  /** True if it can't keep that many, and so needs `app-outage:NAME`. */
  readonly isOutage: boolean
}

/** Returns the waiting instances that a lower count would end last, by the id of their app or pod. */
export async function countWaitingInstances(ctx: ClusterContext): Promise<ReadonlyMap<string, number>> {
  const { marathon, info } = await findMarathonLeader(ctx)
  return endsRunningInstancesFirst(info.version) ? fetchWaitingCounts(marathon) : new Map()
}

/**
 * Returns undefined if there is no such app or pod.
 * @param run says which instances count only once they are ready
 */
export async function fetchAppInstances(
  ctx: ClusterContext,
  id: string,
  run?: RunKnowledge,
): Promise<AppInstances | undefined> {
  // Ask the queue first. An instance that starts in between then counts twice, which only makes a step smaller.
  const waitingCount = (await countWaitingInstances(ctx)).get(id) ?? 0
  const { services, tasks } = await fetchTaskSnapshot(ctx, run)
  const service = services.get(getServiceKey({ service: id, isApp: true }))
  if (!service) return undefined

  // A task that is staging has no status yet. Both Mesos and the queue list it.
  const stagingIds = new Set(tasks.filter(({ startedAt }) => startedAt === 0).map(task => task.id))
  const startedCount = service.instances.filter(({ taskId }) => !stagingIds.has(taskId)).length
  const totalCount = Math.max(service.wantedCount, service.instances.length, startedCount + waitingCount)
  return { service, waitingCount, totalCount }
}

/** Returns the lowest count that keeps so many healthy instances, even if Marathon ends the healthy ones first. */
export const findLowestSafeCount = (instances: AppInstances, minServingCount: number): number =>
  instances.totalCount - Math.max(0, instances.service.servingCount - minServingCount)

/** Returns the changes that need care. It leaves out an ordinary scale-down, and one with no healthy instance to lose. */
export async function assessLowerings(
  ctx: ClusterContext,
  changes: readonly CountChange[],
): Promise<readonly Lowering[]> {
  const changesThatKeepSome = changes.filter(({ newCount }) => newCount > 0)
  if (changesThatKeepSome.length === 0) return []
  const waitingCounts = await countWaitingInstances(ctx)

  const lowerings: Lowering[] = []
  for (const change of changesThatKeepSome.filter(({ id }) => waitingCounts.has(id))) {
    const instances = await fetchAppInstances(ctx, change.id)
    const lowering = instances && assessLowering(change, instances)
    if (lowering) lowerings.push(lowering)
  }
  return lowerings
}

/** An instance that ends keeps its reservation, and one that starts has an empty volume. */
const volumesReason = 'Steps would not help, since its instances keep their places for their volumes.'

function assessLowering(change: CountChange, instances: AppInstances): Lowering | undefined {
  const { newCount } = change
  const { service } = instances
  if (newCount >= service.wantedCount || service.servingCount === 0) return undefined

  const minServingCount = newCount - countSpare(service, newCount)
  const whyAtOnce = change.whyAtOnce ?? (service.holds && volumesReason)
  const isOutage = whyAtOnce
    ? findLowestSafeCount(instances, minServingCount) > newCount
    : service.servingCount <= minServingCount
  return { ...change, ...instances, ...(whyAtOnce && { whyAtOnce }), minServingCount, isOutage }
}

/** Returns how many healthy instances are kept once an outage is accepted. With 0, the count goes down at once. */
export function countKeptInstances({ isOutage, whyAtOnce, minServingCount, service }: Lowering): number {
  if (!isOutage) return minServingCount
  return whyAtOnce ? 0 : service.servingCount - 1
}

const describeWaiting = ({ id, waitingCount }: Lowering): string =>
  `${id} has ${formatCount(waitingCount, 'waiting instance')}, and a lower count ends the running ones first.`

export function describeOutage(lowering: Lowering): string {
  const { whyAtOnce, service, newCount } = lowering
  const leftAtOnce = service.servingCount - (lowering.totalCount - newCount)
  const leftCount = whyAtOnce ? Math.max(0, leftAtOnce) : countKeptInstances(lowering)
  const loss = `Its healthy instances can fall from ${service.servingCount} to ${leftCount}.`
  return [describeWaiting(lowering), loss, ...(whyAtOnce ? [whyAtOnce] : [])].join(' ')
}

/** Returns what a plan says of the lowering, and the acceptance that it needs. */
export function toLoweringNote(lowering: Lowering): KeyNote {
  const { id, service, newCount, minServingCount, isOutage } = lowering
  if (isOutage)
    return riskNote({ name: getAppOutageRisk(id), description: describeOutage(lowering), extent: [id], topic: 'stop' })

  const pace = findLowestSafeCount(lowering, minServingCount) > newCount ? ' in steps' : ''
  return stopNote(
    `${describeWaiting(lowering)} It goes from ${service.wantedCount} to ${newCount}${pace}, and keeps at least ${minServingCount} healthy.`,
  )
}

/** Returns the notes for a plan that deploys these apps. */
export async function describeLowerCounts(
  ctx: ClusterContext,
  apps: readonly ComparedApp[],
): Promise<readonly KeyNote[]> {
  const changes = apps
    .filter(app => app.status === 'differs' && isOnlyScaled(app) && app.instancesThen < app.instancesNow)
    .map(({ kind, id, instancesThen }) => ({ kind, id, newCount: instancesThen }))
  return (await assessLowerings(ctx, changes)).map(toLoweringNote)
}

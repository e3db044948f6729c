// Lowers the count of an app or pod so that it keeps its healthy instances.
//
// Each step follows from what the cluster shows, so a process that dies between two steps leaves a healthy app.

import { errorMessage, OperationError } from '../../../base/errors.ts'
import { pollUntil } from '../../../base/poll.ts'
import { formatDuration } from '../../../base/text/durations.ts'
import { fetchCurrentDefinition, findDeploymentsAffecting, setInstanceCount } from '../../../clients/marathon/apps.ts'
import { getInstanceCount } from '../../../clients/marathon/definition.ts'
import { resetLaunchDelay } from '../../../clients/marathon/kill-instances.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import { tryReadinessChecks } from '../../../cluster/discovery/marathon/readiness.ts'
import type { RunKnowledge } from '../../../cluster/discovery/marathon/serving-evidence.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { Service } from '../../../plan/facts/services.ts'
import { copyMemory } from '../../../plan/memory.ts'
import { getAppOutageRisk } from '../../../plan/risks.ts'
import { isAccepted } from '../../../plan/types.ts'
import {
  type AppInstances,
  type CountChange,
  countKeptInstances,
  describeOutage,
  fetchAppInstances,
  findLowestSafeCount,
  type Lowering,
} from './assess.ts'

export interface LoweringOptions {
  /** How long each step may take, in seconds. */
  readonly within: number
  /** The stuck deployment that the first step replaces. */
  readonly deploymentId?: string
  /** True if the app may lose more than it can spare, whatever the plan has accepted. */
  readonly mayGoDown?: boolean
}

export const isOutageAccepted = (appId: string, { getRunInfo }: StepContext): boolean =>
  isAccepted(getRunInfo().plan?.accepted ?? [], getAppOutageRisk(appId))

/** @throws OperationError if the app would lose more than it can spare, and nobody has accepted that */
export function assertOutageIsAccepted(lowering: Lowering, stepContext: StepContext): void {
  if (!lowering.isOutage || isOutageAccepted(lowering.id, stepContext)) return
  throw new OperationError(
    `${describeOutage(lowering)} Its count stays. To lower it anyway, make a new plan with \`--accept ${getAppOutageRisk(lowering.id)}\``,
  )
}

/**
 * Goes down to the new count, and waits before each step until the app can spare another instance.
 * @throws OperationError if it can't in time, or if somebody else scales the app
 */
export async function lowerInSteps(
  ctx: ClusterContext,
  lowering: Lowering,
  options: LoweringOptions,
  stepContext: StepContext,
): Promise<void> {
  const { id, newCount, service } = lowering
  const mayGoDown = options.mayGoDown || isOutageAccepted(id, stepContext)
  // An app that lacks instances may get them back, as after a crash between two steps. Only steps can wait for that.
  if (lowering.whyAtOnce && !mayGoDown) assertOutageIsAccepted(lowering, stepContext)
  const keptCount = mayGoDown ? countKeptInstances(lowering) : lowering.minServingCount

  const run = await treatAllAsReplacements(ctx, service)
  const within = options.within + (service.graceSeconds ?? 0) + (service.readyAfterSeconds ?? 0)
  const waitUntil = (isDone: (instances: AppInstances) => boolean) =>
    waitForInstances(ctx, { id, run, within }, isDone, stepContext)

  let count = service.wantedCount
  let { deploymentId } = options
  while (count > newCount) {
    let nextCount = newCount
    if (keptCount > 0) {
      const instances = await waitUntil(now => now.service.wantedCount !== count || canLower(now, count, keptCount))
      if (canLower(instances, count, keptCount))
        nextCount = Math.max(newCount, findLowestSafeCount(instances, keptCount))
      else if (!mayGoDown && instances.service.wantedCount === count) throw stalledError(lowering, instances, within)
    }
    deploymentId = await changeCount(ctx, { ...lowering, newCount: nextCount }, count, deploymentId)
    stepContext.log(`${id}: from ${count} to ${nextCount} instances`)
    count = nextCount
  }
  if (lowering.whyAtOnce) return

  const dueCount = Math.min(newCount, service.servingCount)
  const isRestored = ({ service: now, totalCount }: AppInstances): boolean =>
    totalCount <= now.wantedCount && now.servingCount >= Math.min(dueCount, now.wantedCount)
  const last = await waitUntil(isRestored)
  if (!isRestored(last))
    stepContext.log(`${id}: only ${last.service.servingCount} of ${newCount} are healthy`, 'warning')
}

/**
 * Any instance may be the one that has just taken a free place, also after a crash of dcosctl. So each must pass its
 * readiness check, or have run for a while if the app has no check. That holds for an app that has lost a task to a run.
 */
async function treatAllAsReplacements(ctx: ClusterContext, service: Service): Promise<RunKnowledge> {
  const endedTask = { service: service.name, isApp: true, isDue: true, node: '' } as const
  return {
    memory: { ...copyMemory(), tasks: new Map([['', endedTask]]) },
    openNodes: new Set(),
    touchedNodes: new Set(),
    askableApps: await tryReadinessChecks(ctx, [{ ...service, isIgnored: false }]),
  }
}

const canLower = (instances: AppInstances, count: number, keptCount: number): boolean =>
  instances.service.servingCount > keptCount && findLowestSafeCount(instances, keptCount) < count

/**
 * Returns the last answer. Keeps asking while Marathon or Mesos has no leader.
 * @throws OperationError if the app is deleted, or if there is no answer in the end
 */
async function waitForInstances(
  ctx: ClusterContext,
  { id, run, within }: { readonly id: string; readonly run: RunKnowledge; readonly within: number },
  isDone: (instances: AppInstances) => boolean,
  { signal }: StepContext,
): Promise<AppInstances> {
  const ask = async (): Promise<AppInstances | string | undefined> => {
    signal.throwIfAborted()
    return fetchAppInstances(ctx, id, run).catch(errorMessage)
  }
  const isLast = (answer: AppInstances | string | undefined): boolean =>
    answer === undefined || (typeof answer === 'object' && isDone(answer))
  const answer = await pollUntil(within, ask, isLast, { intervalMs: 2000, signal })

  if (answer === undefined) throw new OperationError(`${id} is not there any more`)
  if (typeof answer === 'string') throw new OperationError(`can't count the instances of ${id}: ${answer}`)
  return answer
}

/**
 * Sets a count, and returns the id of the deployment. It replaces `ownDeploymentId`, but no other deployment.
 * @throws OperationError if the app does not have the expected count
 */
export async function changeCount(
  ctx: ClusterContext,
  { kind, id, newCount }: CountChange,
  expectedCount: number,
  ownDeploymentId: string | undefined,
): Promise<string> {
  const { marathon } = await findMarathonLeader(ctx)
  const deploymentIds = await findDeploymentsAffecting(marathon, kind, id)
  const live = await fetchCurrentDefinition(marathon, kind, id)
  if (!live || getInstanceCount(kind, live) !== expectedCount)
    throw new OperationError(`somebody else has scaled or deleted ${id} meanwhile, so it stays as it is`)

  const replacesOwn = deploymentIds.length > 0 && deploymentIds.every(each => each === ownDeploymentId)
  const deploymentId = await setInstanceCount(marathon, kind, live, newCount, { force: replacesOwn })
  // After crashes, Marathon would hold back the instance that is to take the free place. That only costs time.
  await resetLaunchDelay(marathon, id).catch(() => false)
  return deploymentId
}

const stalledError = ({ id, newCount }: Lowering, { service }: AppInstances, within: number): Error =>
  new OperationError(
    `${id} stays at ${service.wantedCount} instances: after ${formatDuration(within)}, only ${service.servingCount} are healthy, and a lower count would end one of them. ` +
      `Make room for it or repair it, and then lower it to ${newCount} with \`dcosctl apps apply\`. To end healthy instances, add \`--accept ${getAppOutageRisk(id)}\``,
  )

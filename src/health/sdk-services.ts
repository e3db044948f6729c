// Finds the SDK services that lack pods. Their apps don't show that: a scheduler that recovers pods is healthy.

import { errorMessage } from '../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../base/parallel.ts'
import { formatShortList } from '../base/text/format.ts'
import { type Suggestion, suggest } from '../base/text/suggestion.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { fetchServices } from '../cluster/discovery/marathon/services.ts'
import { fetchIncompletePlans, type IncompletePlan } from '../operations/apps/deploy/sdk-plans.ts'
import type { Service } from '../plan/facts/services.ts'
import type { SdkServiceState } from './status/cluster-status.ts'
import { getStuckAfterMs } from './status/stuck-deployments.ts'

export async function fetchSdkServiceStates(ctx: ClusterContext): Promise<readonly SdkServiceState[]> {
  const services = await fetchServices(ctx)
  const withSchedulers = services.flatMap(service => {
    const scheduler = services.find(({ kind, name }) => kind === 'app' && name === service.schedulerAppId)
    return scheduler ? { service, scheduler } : []
  })
  const states = await mapParallel(withSchedulers, maxParallelNodes, async ({ service, scheduler }) => ({
    name: service.name,
    ...(await judge(ctx, service, scheduler)),
  }))
  return states.toSorted((a, b) => a.name.localeCompare(b.name))
}

async function judge(
  ctx: ClusterContext,
  service: Service,
  scheduler: Service,
): Promise<Omit<SdkServiceState, 'name'>> {
  const { instances, servingCount, wantedCount } = service
  const lacking = (count: number, ...suggestions: readonly Suggestion[]) =>
    ({ state: 'unhealthy', message: `${servingCount} of its ${count} pods serve`, suggestions }) as const
  const seeFrameworks = suggest`see its tasks, and whether its scheduler is connected:  dcosctl frameworks list`
  const isRecent = (timeMs: number, steps = 1) => Date.now() - timeMs < steps * getStuckAfterMs(ctx)
  const settingsMs = Date.parse(scheduler.version ?? '')
  const hasNewSettings = isRecent(settingsMs)
  // New settings end and start pods on purpose, each step within the limit. A restarted scheduler lists its failed
  // pods in the same plan, and a pod that keeps crashing is always new.
  const isDeploying = ({ name, hasErrors, completeSteps }: IncompletePlan): boolean =>
    name === 'deploy' &&
    !hasErrors &&
    isRecent(settingsMs, completeSteps + 1) &&
    (hasNewSettings || isRecent(service.unsettledAt * 1000))
  // A suspended service has nobody to ask, and may have been stopped on purpose.
  if (scheduler.wantedCount === 0 && instances.length === 0)
    return { state: 'healthy', message: 'it is suspended', suggestions: [] }
  try {
    const plans = await fetchIncompletePlans(ctx, scheduler.name)
    const blocked = plans.findLast(plan => !isDeploying(plan))
    if (blocked) return { state: 'unhealthy', message: blocked.message, suggestions: [blocked.suggestion] }
    if (plans[0]) return { state: 'deploying', message: plans[0].message, suggestions: [] }
    // A scheduler ignores the checks of a pod that has once been ready, and hears of a lost agent only after minutes.
    const sickNodes = instances.flatMap(({ node, mayServe }) => (mayServe ? [] : node))
    if (sickNodes.length === 0) return { state: 'healthy', message: 'its plans are complete', suggestions: [] }
    return lacking(instances.length, `see why in the logs of its tasks on ${formatShortList([...new Set(sickNodes)])}`)
  } catch (error) {
    if (hasNewSettings && scheduler.servingCount < scheduler.wantedCount)
      return { state: 'deploying', message: 'its scheduler is starting', suggestions: [] }
    if (servingCount < wantedCount) return lacking(wantedCount, seeFrameworks)
    return { state: 'unknown', message: errorMessage(error), suggestions: [seeFrameworks] }
  }
}

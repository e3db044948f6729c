// Asks the scheduler of an SDK service for its plans. Source: mesosphere/dcos-commons, PlansQueries.

import { z } from 'zod'
import { OperationError } from '../../../base/errors.ts'
import type { ActionableProblem } from '../../../base/findings.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { type ShellCommand, shell, suggest } from '../../../base/text/suggestion.ts'
import { fetchServiceJson, type HttpService, parseJsonResponse } from '../../../clients/http/service.ts'
import { fetchCurrentDefinition, fetchRunningTasks } from '../../../clients/marathon/apps.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import { discoverAgents } from '../../../cluster/discovery/mesos/mesos-leader.ts'
import { DeploymentStalledError } from './follow-deployment.ts'
import { getAppLabel, hasSdkPlans } from './side-by-side.ts'

const servicePlanSchema = z.object({
  status: z.string(),
  errors: z.array(z.string()),
  phases: z.array(z.object({ steps: z.array(z.object({ name: z.string(), status: z.string() })) })),
})

export interface IncompletePlan extends ActionableProblem {
  readonly name: 'deploy' | 'recovery'
  readonly hasErrors: boolean
  readonly completeSteps: number
}

/** Asks the scheduler that this app runs. @throws OperationError if that can't be asked */
export async function fetchIncompletePlans(ctx: ClusterContext, appId: string): Promise<readonly IncompletePlan[]> {
  const { scheduler, buildStatusCommand } = await findScheduler(ctx, appId)
  const names = await fetchServiceJson(scheduler, '/v1/plans', z.array(z.string()))
  const incomplete: IncompletePlan[] = []
  // An `update` plan is served as `deploy`; others, such as `backup-s3`, only run on request.
  for (const name of names.includes('recovery') ? (['deploy', 'recovery'] as const) : (['deploy'] as const)) {
    const path = `/v1/plans/${name}`
    const response = await scheduler.request({ path })
    // These HTTP statuses still carry a plan: 202 is incomplete (503 in old versions), and 417 has errors.
    const status = [202, 417, 503].includes(response.status) ? 200 : response.status
    const plan = parseJsonResponse(scheduler, path, { ...response, status }, servicePlanSchema)
    const obstacle = findObstacle(plan)
    if (!obstacle) continue
    const suggestion = suggest`see the plan:  ${buildStatusCommand(name)}`
    const completeSteps = plan.phases.flatMap(({ steps }) => steps).filter(step => step.status === 'COMPLETE').length
    incomplete.push({
      name,
      hasErrors: plan.errors.length > 0,
      completeSteps,
      message: `the plan ${name} ${obstacle}`,
      suggestion,
    })
  }
  return incomplete
}

function findObstacle({ status, errors, phases }: z.output<typeof servicePlanSchema>): string | undefined {
  // Report only the field name: the rest of the error quotes option values (ConfigValidationError).
  const invalidFieldNames = errors.map(error => /^Field: '([^']+)'/.exec(error)?.[1] ?? 'unnamed')
  if (errors.length > 0) return `has errors (${formatShortList(invalidFieldNames)})`
  if (status === 'COMPLETE') return undefined
  const allSteps = phases.flatMap(phase => phase.steps)
  const incompleteSteps = allSteps.filter(step => step.status !== 'COMPLETE')
  if (incompleteSteps.length === 0) return `is ${status}`
  const awaitedSteps = incompleteSteps.filter((step, index) => index === 0 || step.status !== 'PENDING')
  const awaitedStepsText = formatShortList(awaitedSteps.map(step => `${step.name} (${step.status})`))
  return `waits for ${awaitedStepsText}, ${allSteps.length - incompleteSteps.length} of ${allSteps.length} done`
}

/** Finds the scheduler the way Admin Router routes `/service/NAME` after a login (dcos/dcos adminrouter, cache.lua). */
async function findScheduler(
  ctx: ClusterContext,
  appId: string,
): Promise<{ scheduler: HttpService; buildStatusCommand: (plan: string) => ShellCommand }> {
  const { marathon } = await findMarathonLeader(ctx)
  const [appDefinition, [task, secondTask], agents] = await Promise.all([
    fetchCurrentDefinition(marathon, 'app', appId),
    fetchRunningTasks(marathon, appId),
    discoverAgents(ctx),
  ])
  if (!appDefinition || !hasSdkPlans(appDefinition)) throw new OperationError(`${appId} is not a service with plans`)
  if (!task || secondTask) throw new OperationError(`${task ? 'more than one' : 'no'} scheduler of ${appId} is running`)
  const taskAgent = agents.find(candidate => candidate.id === task.agent)
  if (!taskAgent) throw new OperationError(`the agent of the scheduler of ${appId} is not registered`)
  const port = task.ports[Number(getAppLabel(appDefinition, 'DCOS_SERVICE_PORT_INDEX'))]
  if (!port) throw new OperationError(`the scheduler of ${appId} has no port on ${taskAgent.name}`)
  const packageName = getAppLabel(appDefinition, 'DCOS_PACKAGE_NAME')
  const serviceName = getAppLabel(appDefinition, 'DCOS_SERVICE_NAME') ?? appId
  const { name: node, address } = taskAgent
  return {
    scheduler: createNodeServiceHttpClient(ctx, taskAgent.name, { ports: [port], label: `The scheduler of ${appId}` }),
    buildStatusCommand: plan =>
      packageName === undefined
        ? shell`dcosctl node exec ${node} -- curl -sS ${`${address}:${port}/v1/plans/${plan}`} --noproxy ${address}`
        : shell`dcos ${packageName} --name=${serviceName} plan status ${plan}`,
  }
}

/**
 * Adds the SDK plan's state to a stalled deployment's error. Plan errors fail the scheduler's health check, so Marathon
 * waits without knowing why.
 */
export async function addSdkPlanState(ctx: ClusterContext, appId: string, error: unknown): Promise<unknown> {
  if (!(error instanceof DeploymentStalledError)) return error
  const [plan] = await fetchIncompletePlans(ctx, appId).catch(() => [])
  return plan ? new DeploymentStalledError(`${error.progressMessage}; ${plan.message}`, error.deployments) : error
}

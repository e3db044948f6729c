// Asks the scheduler of an SDK service for its plans. Source: mesosphere/dcos-commons, PlansQueries.

import { z } from 'zod'
import { OperationError } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { type ShellCommand, shell, suggest } from '../../base/text/suggestion.ts'
import { fetchServiceJson, type HttpService, parseJsonResponse } from '../../clients/http/service.ts'
import { fetchCurrentDefinition, fetchRunningTasks } from '../../clients/marathon/apps.ts'
import {
  type ActionHandler,
  type ClusterContext,
  createNodeServiceHttpClient,
} from '../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon.ts'
import { discoverAgents } from '../../cluster/discovery/mesos-leader.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { DeploymentStalledError } from '../apps/deploy/follow-deployment.ts'
import { getAppLabel, hasSdkPlans } from '../apps/deploy/side-by-side.ts'

const servicePlanSchema = z.object({
  status: z.string(),
  errors: z.array(z.string()),
  phases: z.array(z.object({ steps: z.array(z.object({ name: z.string(), status: z.string() })) })),
})

export const plansCompleteCheck: GateCheck<'plans-complete'> = async ({ app }, ctx) => {
  const expectedText = 'its plans are complete'
  const { scheduler: client, serviceCli } = await findScheduler(ctx, app)
  const planNames = await fetchServiceJson(client, '/v1/plans', z.array(z.string()))
  // Check only the `deploy` and `recovery` plans. An `update` plan is served as `deploy`; others, such as `backup-s3`,
  // only run on request.
  for (const planName of planNames.includes('recovery') ? ['deploy', 'recovery'] : ['deploy']) {
    const planUrlPath = `/v1/plans/${planName}`
    const response = await client.request({ path: planUrlPath })
    // Treat these HTTP statuses as success, because they still carry a plan: 202 is incomplete (503 in old versions),
    // and 417 has errors.
    const status = [202, 417, 503].includes(response.status) ? 200 : response.status
    const blocker = findObstacle(parseJsonResponse(client, planUrlPath, { ...response, status }, servicePlanSchema))
    if (blocker)
      return {
        well: false,
        saw: `the plan ${planName} ${blocker}`,
        wanted: expectedText,
        remedy: suggest`see the plan:  ${serviceCli} plan status ${planName}`,
      }
  }
  return { well: true, saw: expectedText, wanted: expectedText }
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
): Promise<{ scheduler: HttpService; serviceCli: ShellCommand }> {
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
  const getLabelOrAppId = (labelKey: string) => getAppLabel(appDefinition, labelKey) ?? appId
  return {
    scheduler: createNodeServiceHttpClient(ctx, taskAgent.name, { ports: [port], label: `The scheduler of ${appId}` }),
    serviceCli: shell`dcos ${getLabelOrAppId('DCOS_PACKAGE_NAME')} --name=${getLabelOrAppId('DCOS_SERVICE_NAME')}`,
  }
}

/**
 * Adds the SDK plan's state to a stalled deployment's error. Plan errors fail the scheduler's health check, so Marathon
 * waits without knowing why.
 */
export const addSdkPlanStateToStallErrors = (putAppHandler: ActionHandler<'put-app'>): ActionHandler<'put-app'> => ({
  ...putAppHandler,
  perform: (action, ctx, stepContext) =>
    putAppHandler.perform(action, ctx, stepContext).catch(async error => {
      if (!(error instanceof DeploymentStalledError && 'package' in action.source)) throw error
      const planVerdict = await plansCompleteCheck(
        { ask: 'plans-complete', app: action.id },
        ctx,
        stepContext.signal,
      ).catch(() => undefined)
      throw planVerdict?.well === false
        ? new DeploymentStalledError(`${error.progressMessage}; ${planVerdict.saw}`, error.deployments)
        : error
    }),
})

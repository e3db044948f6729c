// Asks the scheduler of an SDK service for its plans. Source: mesosphere/dcos-commons, PlansQueries.
import { z } from 'zod'
import { Failed } from '../../base/errors.ts'
import { listSome } from '../../base/text/list-some.ts'
import { askJson, readJson, type Service } from '../../clients/http/service.ts'
import { currentDefinition, runningTasks } from '../../clients/marathon/apps.ts'
import type { Definition } from '../../clients/marathon/groups.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import type { Does } from '../../cluster/context/does.ts'
import { serviceOn, type World } from '../../cluster/context/world.ts'
import { leadingMarathon } from '../../cluster/discovery/marathon.ts'
import { discoverAgents } from '../../cluster/discovery/mesos-leader.ts'
import type { Ask } from '../../cluster/gates/checker.ts'
import { DeploymentStalled } from '../apps/deploy/follow-deployment.ts'
import { labelOf } from '../apps/deploy/side-by-side.ts'

export const hasPlans = (app: Definition): boolean => labelOf(app, 'DCOS_COMMONS_API_VERSION') === 'v1'

const servicePlan = z.object({
  status: z.string(),
  errors: z.array(z.string()),
  phases: z.array(z.object({ steps: z.array(z.object({ name: z.string(), status: z.string() })) })),
})

export const plansComplete: Ask<'plans-complete'> = async ({ app }, world) => {
  const wanted = 'its plans are complete'
  const { scheduler, command } = await schedulerOf(world, app)
  const names = await askJson(scheduler, '/v1/plans', z.array(z.string()))
  // An `update` plan is served as `deploy`. Other plans, such as `backup-s3`, only run on request.
  for (const name of names.includes('recovery') ? ['deploy', 'recovery'] : ['deploy']) {
    const path = `/v1/plans/${name}`
    const answer = await scheduler.ask({ path })
    // These statuses still carry a plan: 202 is incomplete (503 in old versions), and 417 has errors.
    const status = [202, 417, 503].includes(answer.status) ? 200 : answer.status
    const obstacle = obstacleIn(readJson(scheduler, path, { ...answer, status }, servicePlan))
    if (obstacle)
      return {
        well: false,
        saw: `the plan ${name} ${obstacle}`,
        wanted,
        remedy: `see the plan:  ${command} plan status ${name}`,
      }
  }
  return { well: true, saw: wanted, wanted }
}

function obstacleIn({ status, errors, phases }: z.output<typeof servicePlan>): string | undefined {
  // Report only the field name: the rest of the error quotes option values (ConfigValidationError).
  const fields = errors.map(error => /^Field: '([^']+)'/.exec(error)?.[1] ?? 'unnamed')
  if (errors.length > 0) return `has errors (${listSome(fields)})`
  if (status === 'COMPLETE') return undefined
  const steps = phases.flatMap(phase => phase.steps)
  const open = steps.filter(step => step.status !== 'COMPLETE')
  if (open.length === 0) return `is ${status}`
  const awaited = open.filter((step, at) => at === 0 || step.status !== 'PENDING')
  const tasks = listSome(awaited.map(step => `${step.name} (${step.status})`))
  return `waits for ${tasks}, ${steps.length - open.length} of ${steps.length} done`
}

/** Finds the scheduler the way Admin Router routes `/service/NAME` after a login (dcos/dcos adminrouter, cache.lua). */
async function schedulerOf(world: World, id: string): Promise<{ scheduler: Service; command: string }> {
  const { marathon } = await leadingMarathon(world)
  const [app, [task, other], agents] = await Promise.all([
    currentDefinition(marathon, 'app', id),
    runningTasks(marathon, id),
    discoverAgents(world),
  ])
  if (!app || !hasPlans(app)) throw new Failed(`${id} is not a service with plans`)
  if (!task || other) throw new Failed(`${task ? 'more than one' : 'no'} scheduler of ${id} is running`)
  const agent = agents.find(each => each.id === task.agent)
  if (!agent) throw new Failed(`the agent of the scheduler of ${id} is not registered`)
  const port = task.ports[Number(labelOf(app, 'DCOS_SERVICE_PORT_INDEX'))]
  if (!port) throw new Failed(`the scheduler of ${id} has no port on ${agent.name}`)
  const word = (label: string) => quoteIfNeeded(labelOf(app, label) ?? id)
  return {
    scheduler: serviceOn(world, agent.name, { ports: [port], says: `The scheduler of ${id}` }),
    command: `dcos ${word('DCOS_PACKAGE_NAME')} --name=${word('DCOS_SERVICE_NAME')}`,
  }
}

/**
 * Adds the SDK plan's state to a stalled deployment's error. Plan errors fail the scheduler's health check, so Marathon
 * waits without knowing why.
 */
export const namingStuckPlan = (does: Does<'put-app'>): Does<'put-app'> => ({
  ...does,
  perform: (action, world, context) =>
    does.perform(action, world, context).catch(async error => {
      if (!(error instanceof DeploymentStalled && 'package' in action.source)) throw error
      const verdict = await plansComplete({ ask: 'plans-complete', app: action.id }, world, context.signal).catch(
        () => undefined,
      )
      throw verdict?.well === false ? new DeploymentStalled(`${error.saw}; ${verdict.saw}`, error.deployments) : error
    }),
})

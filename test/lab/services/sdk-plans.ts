// What a simulated SDK scheduler answers, after mesosphere/dcos-commons: PlansQueries, PlanUtils, HealthResource.
import { type Answer, json, plain } from './http.ts'

export type Step = {
  readonly name: string
  readonly status: string
  /** What the step of a paused pod shows instead. */
  readonly shownAs?: string | undefined
  readonly recoveryType?: string | undefined
}
type Strategy = 'serial' | 'parallel'
export type Plan = {
  readonly strategy: Strategy
  readonly phases: readonly { readonly name: string; readonly steps: readonly Step[] }[]
  readonly errors?: readonly string[]
  /** A plan that runs only on request, before that request. */
  readonly isInterrupted?: true
}

/** For short: a serial plan with the status of each broker. */
export type SdkPlan = { readonly steps: readonly string[]; readonly errors?: readonly string[] }

function toPlan({ steps: statuses, errors = [] }: SdkPlan): Plan {
  const steps = statuses.map((status, index) => ({ name: `kafka-${index}:[broker]`, status }))
  return { strategy: 'serial', phases: steps.length > 0 ? [{ name: 'broker', steps }] : [], errors }
}

function aggregate(children: readonly string[], strategy: Strategy): string {
  const open = children.filter(status => status !== 'COMPLETE')
  const candidates = strategy === 'serial' ? open.slice(0, 1) : open
  if (open.length === 0) return 'COMPLETE'
  if (open.includes('ERROR')) return 'ERROR'
  if (open.includes('PREPARED')) return 'IN_PROGRESS'
  if (candidates.includes('WAITING')) return 'WAITING'
  if (candidates.includes('IN_PROGRESS') || open.length < children.length) return 'IN_PROGRESS'
  return ['PENDING', 'STARTING', 'STARTED', 'DELAYED'].find(status => candidates.includes(status)) ?? 'ERROR'
}

function answerPlan({ strategy, phases: given, errors = [], isInterrupted }: Plan): Answer {
  let count = 0
  const nextId = () => `00000000-0000-4000-8000-${String(count++).padStart(12, '0')}`
  const showStep = ({ name, status, shownAs, recoveryType }: Step) => {
    const id = nextId()
    const suffix = (shownAs ? ` (display:${shownAs})` : '') + (recoveryType ? ` RecoveryType: ${recoveryType}` : '')
    return {
      id,
      status: shownAs ?? status,
      name,
      message: `simulated: ${name} [${id}] with status: ${status}${suffix}`,
    }
  }
  const phases = given.map(({ name, steps }) => {
    const statuses = steps.map(({ status }) => status)
    return { id: nextId(), name, steps: steps.map(showStep), strategy, status: aggregate(statuses, strategy) }
  })
  const ofPhases = phases.map(({ status }) => status)
  const status = isInterrupted ? 'WAITING' : aggregate(ofPhases, strategy)
  if (errors.length > 0) return json({ phases, strategy, errors, status: 'ERROR' }, 417)
  return json({ phases, strategy, errors, status }, status === 'COMPLETE' ? 200 : 202)
}

export function answerPlans(plans: Readonly<Record<string, Plan | SdkPlan>>, path: string): Answer {
  if (path === '/v1/plans') return json(Object.keys(plans))
  const name = path.replace('/v1/plans/', '')
  const plan = plans[name]
  if (!plan) return plain(404, `Plan ${name} not found`)
  return answerPlan('phases' in plan ? plan : toPlan(plan))
}

/** A health check of Mesos takes all but 500 for healthy. */
export function answerHealth(deploy: Plan, recovery: Plan): Answer {
  const codeOf = ({ phases }: Plan, waiting: number, starting: number) => {
    const open = phases.flatMap(({ steps }) => steps).filter(({ status }) => status !== 'COMPLETE')
    if (open.length === 0) return undefined
    return open.some(({ status }) => status === 'PENDING' || status === 'PREPARED') ? waiting : starting
  }
  const value = deploy.errors?.length ? 500 : (codeOf(deploy, 204, 202) ?? codeOf(recovery, 203, 205) ?? 200)
  return json({ value }, value)
}

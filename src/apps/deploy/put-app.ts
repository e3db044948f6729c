// Deploys one app or pod, and waits until that has ended.

import { Failed } from '../../base/errors.ts'
import type { Service } from '../../http/service.ts'
import { currentDefinition, deploymentsOf, putDefinition, rollBackDeployment } from '../../marathon/apps.ts'
import { definitionOf, differingFields, instancesOf } from '../../marathon/definition.ts'
import type { Definition } from '../../marathon/groups.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { leadingMarathon } from '../../survey/marathon.ts'
import type { Does } from '../../world/does.ts'
import type { World } from '../../world/world.ts'
import { DeploymentStalled, followDeployments } from './follow-deployment.ts'
import { startedAfter } from './side-by-side.ts'
import { wantedApp } from './wanted.ts'

type PutApp = ActionOf<'put-app'>

export const putApp: Does<'put-app'> = {
  async look(action, world) {
    const { kind, id, was, after } = action
    const { wanted, current, underWay } = await see(action, world)
    if (current && differingFields(kind, wanted, current).length === 0)
      return underWay.length > 0 ? 'under-way' : 'in-place'
    const isExpected = after === undefined ? versionOf(current) === was : current && instancesOf(kind, current) === 0
    return isExpected ? 'absent' : { unclear: changedMeanwhile(id, was, versionOf(current)) }
  },

  async perform(action, world, context) {
    const { kind, id } = action
    const { marathon, wanted, current } = await see(action, world)
    if (!current || differingFields(kind, wanted, current).length > 0) {
      const deployment = await putDefinition(marathon, kind, await toSend(action, marathon, wanted), !current)
      context.say(`deployment ${deployment}`)
    }
    const following = followDeployments(world, action, context)
    await (action.rollBack ? following.catch(error => rolledBack(action, world, error)) : following)
    const { current: now } = await see(action, world)
    const differs = now ? differingFields(kind, wanted, now) : ['it is not there']
    if (differs.length > 0) throw new Failed(`${id} in Marathon differs from ${origin(action)}: ${differs.join(', ')}`)
    return `${id} matches ${origin(action)}, instances: ${instancesOf(kind, wanted)}`
  },
}

async function toSend({ after }: PutApp, marathon: Service, wanted: Definition): Promise<Definition> {
  const plain = definitionOf(wanted)
  return after === undefined ? plain : startedAfter(plain, await currentDefinition(marathon, 'app', after), new Date())
}

const origin = ({ source }: PutApp): string => ('file' in source ? source.file : 'the backup')

/** Marathon rolls back a deployment that is cancelled. @throws Error saying what was done */
export async function rolledBack(
  { kind, id }: Pick<PutApp, 'kind' | 'id'>,
  world: World,
  error: unknown,
): Promise<never> {
  if (!(error instanceof DeploymentStalled)) throw error
  const { marathon } = await leadingMarathon(world)
  const underWay = await deploymentsOf(marathon, kind, id)
  for (const deployment of underWay) await rollBackDeployment(marathon, deployment)
  throw new Failed(`${error.saw}. Marathon rolls it back`)
}

async function see({ kind, id, source }: PutApp, world: World) {
  const { marathon } = await leadingMarathon(world)
  const [{ definition: wanted }, current, underWay] = await Promise.all([
    wantedApp(world, source, kind, id),
    currentDefinition(marathon, kind, id),
    deploymentsOf(marathon, kind, id),
  ])
  return { marathon, wanted, current, underWay }
}

/** It changes with every change of a definition. */
export const versionOf = (current: Definition | undefined): string | null =>
  typeof current?.version === 'string' ? current.version : null

export const changedMeanwhile = (id: string, was: string | null, now: string | null): string =>
  `${id} was changed after the plan was made: ${sayVersion(was)} then, ${sayVersion(now)} now. ` +
  'Make a new plan to see the difference'

const sayVersion = (version: string | null): string => (version === null ? 'not there' : `version ${version}`)

// Deploys one app or pod, and waits for the deployment to end.

import { Failed } from '../../../base/errors.ts'
import type { Service } from '../../../clients/http/service.ts'
import { currentDefinition, deploymentsOf, putDefinition, rollBackDeployment } from '../../../clients/marathon/apps.ts'
import { definitionOf, differingFields, instancesOf } from '../../../clients/marathon/definition.ts'
import type { Definition } from '../../../clients/marathon/groups.ts'
import { settingsForApp } from '../../../clients/marathon/live-settings.ts'
import type { Does } from '../../../cluster/context/does.ts'
import type { World } from '../../../cluster/context/world.ts'
import { leadingMarathon } from '../../../cluster/discovery/marathon.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { DeploymentStalled, followDeployments } from './follow-deployment.ts'
import { sayPackage } from './from-package.ts'
import { startedAfter } from './side-by-side.ts'
import { wantedApp } from './wanted.ts'

type PutApp = ActionOf<'put-app'>

export const putApp: Does<'put-app'> = {
  async look(action, world) {
    const { kind, id, was, after } = action
    const { current, differs, underWay } = await see(action, world)
    if (differs.length === 0) return underWay.length > 0 ? 'under-way' : 'in-place'
    if (isHalfDone(current, differs)) return underWay.length > 0 ? 'under-way' : 'absent'
    const isExpected = after === undefined ? versionOf(current) === was : current && instancesOf(kind, current) === 0
    return isExpected ? 'absent' : { unclear: changedMeanwhile(id, was, versionOf(current)) }
  },

  async perform(action, world, context) {
    const { kind, id } = action
    let state = await see(action, world)
    if (isHalfDone(state.current, state.differs)) await followDeployments(world, action, context)
    else state = await deploy(action, world, context)
    if (isHalfDone(state.current, state.differs)) state = await deploy(action, world, context)
    const { wanted, differs } = state
    if (differs.length > 0) throw new Failed(`${id} in Marathon differs from ${origin(action)}: ${differs.join(', ')}`)
    return `${id} matches ${origin(action)}, instances: ${instancesOf(kind, wanted)}`
  },
}

/** True if an update dropped `executorResources`, as some do. A second update sets them. */
const isHalfDone = (current: Definition | undefined, differs: readonly string[]): boolean =>
  differs.join() === 'executorResources' && !current?.executorResources

/** Deploys the definition if it differs, and returns the state afterwards. */
async function deploy(action: PutApp, world: World, context: StepContext): ReturnType<typeof see> {
  const { marathon, settings, wanted, current, differs } = await see(action, world)
  const own =
    differs.length > 0
      ? await putDefinition(marathon, action.kind, await toSend(action, marathon, wanted), current, settings)
      : undefined
  if (own) context.say(`deployment ${own}`)
  await followDeployments(world, action, context).catch(error => rolledBack(action.rollBack && own, world, error))
  return see(action, world)
}

async function toSend({ after }: PutApp, marathon: Service, wanted: Definition): Promise<Definition> {
  const plain = definitionOf(wanted)
  return after === undefined ? plain : startedAfter(plain, await currentDefinition(marathon, 'app', after), new Date())
}

const origin = ({ source }: PutApp): string =>
  'file' in source ? source.file : 'package' in source ? sayPackage(source.package) : 'the backup'

/**
 * Rolls back a stalled deployment, but only the one this step started: any other may be somebody else's.
 * @throws Error that says what was done
 */
export async function rolledBack(own: string | undefined, world: World, error: unknown): Promise<never> {
  if (!(error instanceof DeploymentStalled) || own === undefined || !error.deployments.includes(own)) throw error
  const { marathon } = await leadingMarathon(world)
  await rollBackDeployment(marathon, own)
  throw new Failed(`${error.saw}. Marathon rolls it back`)
}

async function see({ kind, id, source }: PutApp, world: World) {
  const { marathon } = await leadingMarathon(world)
  const [{ definition: wanted }, current, underWay, settings] = await Promise.all([
    wantedApp(world, source, kind, id),
    currentDefinition(marathon, kind, id),
    deploymentsOf(marathon, kind, id),
    settingsForApp(marathon, id),
  ])
  const differs = current ? differingFields(kind, wanted, current, settings) : ['it is not there']
  return { marathon, settings, wanted, current, differs, underWay }
}

/** Returns Marathon's version of a definition, which changes with every update. */
export const versionOf = (current: Definition | undefined): string | null =>
  typeof current?.version === 'string' ? current.version : null

export const changedMeanwhile = (id: string, was: string | null, now: string | null): string =>
  `${id} was changed after the plan was made: ${sayVersion(was)} then, ${sayVersion(now)} now. ` +
  'Make a new plan to see the difference'

const sayVersion = (version: string | null): string => (version === null ? 'not there' : `version ${version}`)

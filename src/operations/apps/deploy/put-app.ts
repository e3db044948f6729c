// Deploys one app or pod, and waits for the deployment to end.

import { OperationError } from '../../../base/errors.ts'
import type { HttpService } from '../../../clients/http/service.ts'
import {
  createOrReplaceAppOrPod,
  fetchCurrentDefinition,
  findDeploymentsAffecting,
  rollBackDeployment,
} from '../../../clients/marathon/apps.ts'
import {
  diffDefinitionFields,
  getInstanceCount,
  toSubmittableDefinition,
} from '../../../clients/marathon/definition.ts'
import type { AppDefinition } from '../../../clients/marathon/groups.ts'
import { fetchMarathonSettingsForApp } from '../../../clients/marathon/live-settings.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { DeploymentStalledError, waitForAppDeployments } from './follow-deployment.ts'
import { formatPackageNameAndVersion, loadDesiredApp } from './load-definition.ts'
import { labelAsNewerForMarathonLb } from './side-by-side.ts'

type PutApp = ActionOf<'put-app'>

export const putAppHandler: ActionHandler<'put-app'> = {
  async probe(action, ctx) {
    const { kind, id, was, after } = action
    const { current, differs, underWay } = await readState(action, ctx)
    if (differs.length === 0) return underWay.length > 0 ? 'under-way' : 'in-place'
    if (isHalfDone(current, differs)) return underWay.length > 0 ? 'under-way' : 'absent'
    const isExpected =
      after === undefined ? getDefinitionVersion(current) === was : current && getInstanceCount(kind, current) === 0
    return isExpected ? 'absent' : { unclear: formatAppChangedSincePlanMessage(id, was, getDefinitionVersion(current)) }
  },

  async perform(action, ctx, stepContext) {
    const { kind, id } = action
    let state = await readState(action, ctx)
    if (isHalfDone(state.current, state.differs)) await waitForAppDeployments(ctx, action, stepContext)
    else state = await deploy(action, ctx, stepContext)
    if (isHalfDone(state.current, state.differs)) state = await deploy(action, ctx, stepContext)
    const { wanted, differs } = state
    if (differs.length > 0)
      throw new OperationError(`${id} in Marathon differs from ${describeSource(action)}: ${differs.join(', ')}`)
    return `${id} matches ${describeSource(action)}, instances: ${getInstanceCount(kind, wanted)}`
  },
}

/** True if an update dropped `executorResources`, as some do. A second update sets them. */
const isHalfDone = (current: AppDefinition | undefined, differs: readonly string[]): boolean =>
  differs.join() === 'executorResources' && !current?.executorResources

/** Deploys the definition if it differs, and returns the state afterwards. */
async function deploy(action: PutApp, ctx: ClusterContext, stepContext: StepContext): ReturnType<typeof readState> {
  const { marathon, settings, wanted, current, differs } = await readState(action, ctx)
  let own: string | undefined
  if (differs.length > 0) {
    const definition = await buildDefinitionToSend(action, marathon, wanted)
    own = await createOrReplaceAppOrPod(marathon, action.kind, definition, current, settings)
  }
  if (own) stepContext.log(`deployment ${own}`)
  await waitForAppDeployments(ctx, action, stepContext).catch(error =>
    rollBackStalledDeploymentAndThrow(action.rollBack && own, ctx, error),
  )
  return readState(action, ctx)
}

async function buildDefinitionToSend(
  { after }: PutApp,
  marathon: HttpService,
  wanted: AppDefinition,
): Promise<AppDefinition> {
  const plain = toSubmittableDefinition(wanted)
  return after === undefined
    ? plain
    : labelAsNewerForMarathonLb(plain, await fetchCurrentDefinition(marathon, 'app', after), new Date())
}

const describeSource = ({ source }: PutApp): string =>
  'file' in source ? source.file : 'package' in source ? formatPackageNameAndVersion(source.package) : 'the backup'

/**
 * Rolls back a stalled deployment, but only the one this step started: any other may be somebody else's.
 * @throws Error that says what was done
 */
export async function rollBackStalledDeploymentAndThrow(
  own: string | undefined,
  ctx: ClusterContext,
  error: unknown,
): Promise<never> {
  if (!(error instanceof DeploymentStalledError) || own === undefined || !error.deployments.includes(own)) throw error
  const { marathon } = await findMarathonLeader(ctx)
  await rollBackDeployment(marathon, own)
  throw new OperationError(`${error.saw}. Marathon rolls it back`)
}

async function readState({ kind, id, source }: PutApp, ctx: ClusterContext) {
  const { marathon } = await findMarathonLeader(ctx)
  const [{ definition: wanted }, current, underWay, settings] = await Promise.all([
    loadDesiredApp(ctx, source, kind, id),
    fetchCurrentDefinition(marathon, kind, id),
    findDeploymentsAffecting(marathon, kind, id),
    fetchMarathonSettingsForApp(marathon, id),
  ])
  const differs = current ? diffDefinitionFields(kind, wanted, current, settings) : ['it is not there']
  return { marathon, settings, wanted, current, differs, underWay }
}

/** Returns Marathon's version of a definition, which changes with every update. */
export const getDefinitionVersion = (current: AppDefinition | undefined): string | null =>
  typeof current?.version === 'string' ? current.version : null

export const formatAppChangedSincePlanMessage = (id: string, was: string | null, now: string | null): string =>
  `${id} was changed after the plan was made: ${formatVersion(was)} then, ${formatVersion(now)} now. ` +
  'Make a new plan to see the difference'

const formatVersion = (version: string | null): string => (version === null ? 'not there' : `version ${version}`)

// Deploys one app or pod, and waits for the deployment to end.

import { OperationError } from '../../../base/errors.ts'
import { formatCount } from '../../../base/text/format.ts'
import type { HttpService } from '../../../clients/http/service.ts'
import {
  createOrReplaceAppOrPod,
  fetchCurrentDefinition,
  fetchDefinitionAtVersion,
  findDeploymentsAffecting,
} from '../../../clients/marathon/apps.ts'
import { withStartedAtLabelOf } from '../../../clients/marathon/blue-green-labels.ts'
import {
  diffDefinitionFields,
  differsOnlyInCount,
  getInstanceCount,
  toSubmittableDefinition,
} from '../../../clients/marathon/definition.ts'
import type { AppDefinition } from '../../../clients/marathon/groups.ts'
import { fetchMarathonSettingsForApp } from '../../../clients/marathon/live-settings.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { getAppOutageRisk } from '../../../plan/risks.ts'
import { assessLowerings, describeOutage } from '../lowering/assess.ts'
import { isOutageAccepted, lowerInSteps } from '../lowering/lower-in-steps.ts'
import { assessRollback, performRollback } from '../lowering/roll-back.ts'
import { DeploymentStalledError, waitForAppDeployments } from './follow-deployment.ts'
import { formatPackageNameAndVersion, loadDesiredApp } from './load-definition.ts'
import { assertDeployable, describeUndeployable, findUndeployableIds } from './refuse-group-by.ts'
import { addSdkPlanState } from './sdk-plans.ts'
import { hasSdkPlans, labelAsNewerForMarathonLb } from './side-by-side.ts'

type PutApp = ActionOf<'put-app'>
type AppState = Awaited<ReturnType<typeof readState>>

/** What a step records in the place of a deployment's id before it lowers a count in steps. */
const loweringMark = 'lowering'

export const putAppHandler: ActionHandler<'put-app'> = {
  async probe(action, ctx, stepContext) {
    const { kind, id, was, after: olderId } = action
    const state = await readState(action, ctx)
    const { current, changedFields, underWay: deploymentIds } = state
    if (changedFields.length === 0) return deploymentIds.length > 0 ? 'under-way' : 'in-place'
    if (isHalfDone(current, changedFields)) return deploymentIds.length > 0 ? 'under-way' : 'absent'
    // The steps have changed the version, and left the count somewhere on the way.
    if (stepContext.nameOf(stepContext.part) === loweringMark && needsOnlyScaling(action, state)) return 'absent'
    const isUnedited =
      olderId === undefined
        ? getDefinitionVersion(current) === was || (await isOnlyRolledBack(action, state))
        : current && getInstanceCount(kind, current) === 0
    return isUnedited ? 'absent' : { unclear: formatAppChangedSincePlanMessage(id, was, getDefinitionVersion(current)) }
  },

  perform: (action, ctx, stepContext) =>
    deployUntilSame(action, ctx, stepContext).catch((error: unknown) => {
      if (!action.mayStall || !(error instanceof DeploymentStalledError)) throw error
      stepContext.log(error.progressMessage, 'warning')
      return `Marathon still deploys ${action.id}`
    }),
}

async function deployUntilSame(action: PutApp, ctx: ClusterContext, stepContext: StepContext): Promise<string> {
  const { kind, id } = action
  let appState = await readState(action, ctx)
  if (isHalfDone(appState.current, appState.changedFields)) await waitForAppDeployments(ctx, action, stepContext)
  else appState = await deploy(action, ctx, stepContext)
  if (isHalfDone(appState.current, appState.changedFields)) appState = await deploy(action, ctx, stepContext)
  const { wanted, changedFields } = appState
  if (changedFields.length > 0)
    throw new OperationError(`${id} in Marathon differs from ${describeSource(action)}: ${changedFields.join(', ')}`)
  return `${id} matches ${describeSource(action)}, instances: ${getInstanceCount(kind, wanted)}`
}

/**
 * A rollback gives an app the time of Marathon's start as its version (mesosphere/marathon DeploymentPlanReverter).
 * So the version goes backwards, or it is new although the definition is the one that the plan saw.
 */
async function isOnlyRolledBack(
  { kind, id, was }: PutApp,
  { marathon, settings, current }: AppState,
): Promise<boolean> {
  if (!current || was === null) return false
  if (Date.parse(getDefinitionVersion(current) ?? '') < Date.parse(was)) return true
  const planned = await fetchDefinitionAtVersion(marathon, id, was, kind).catch(() => undefined)
  return planned !== undefined && diffDefinitionFields(kind, planned, current, settings).length === 0
}

const needsOnlyScaling = ({ kind }: PutApp, { wanted, current, settings }: AppState): boolean =>
  current !== undefined && differsOnlyInCount(kind, wanted, current, settings)

/** True if an update dropped `executorResources`, as some do. A second update sets them. */
const isHalfDone = (liveApp: AppDefinition | undefined, differingFields: readonly string[]): boolean =>
  differingFields.join() === 'executorResources' && !liveApp?.executorResources

/** Deploys the definition if it differs, and returns the state afterwards. */
async function deploy(action: PutApp, ctx: ClusterContext, stepContext: StepContext): Promise<AppState> {
  const { kind, id, within } = action
  let deploymentId = stepContext.nameOf(stepContext.part)
  if (deploymentId === loweringMark) {
    // The last step of an earlier attempt may still lock the app.
    await waitForAppDeployments(ctx, action, stepContext)
    deploymentId = undefined
  }

  const state = await readState(action, ctx)
  const { marathon, settings, wanted, current, changedFields } = state
  if (changedFields.length > 0) await assertDeployable(ctx, { kind, id, definition: wanted })
  const scaling = { kind, id, newCount: getInstanceCount(kind, wanted) }
  const [lowering] = await assessLowerings(ctx, needsOnlyScaling(action, state) ? [scaling] : [])

  if (lowering) {
    await stepContext.recordName(loweringMark)
    await lowerInSteps(ctx, lowering, { within }, stepContext)
  } else if (changedFields.length > 0) {
    const definitionToSend = await buildDefinitionToSend(action, marathon, wanted, current)
    deploymentId = await createOrReplaceAppOrPod(marathon, action.kind, definitionToSend, current, settings)
    // So that a resumed run can roll it back.
    if (action.rollBack) await stepContext.recordName(deploymentId)
  }
  if (deploymentId) stepContext.log(`deployment ${deploymentId}`)
  await waitForAppDeployments(ctx, action, stepContext).catch(async error => {
    // A rollback ends the scheduler that knows the reason.
    const explained = hasSdkPlans(wanted) ? await addSdkPlanState(ctx, action.id, error) : error
    return rollBackStalledDeploymentAndThrow(action, action.rollBack && deploymentId, explained, ctx, stepContext)
  })
  return readState(action, ctx)
}

async function buildDefinitionToSend(
  { after: olderAppId }: PutApp,
  marathonClient: HttpService,
  desiredApp: AppDefinition,
  liveApp: AppDefinition | undefined,
): Promise<AppDefinition> {
  const definition = toSubmittableDefinition(desiredApp)
  if (olderAppId === undefined) return liveApp ? withStartedAtLabelOf(liveApp, definition) : definition
  return labelAsNewerForMarathonLb(
    definition,
    await fetchCurrentDefinition(marathonClient, 'app', olderAppId),
    new Date(),
  )
}

const describeSource = ({ source }: PutApp): string =>
  'file' in source ? source.file : 'package' in source ? formatPackageNameAndVersion(source.package) : 'the backup'

/**
 * Rolls back a stalled deployment, but only the one this step started: any other may be somebody else's.
 * @throws Error that says what was done
 */
export async function rollBackStalledDeploymentAndThrow(
  action: Pick<PutApp, 'kind' | 'id' | 'was' | 'within' | 'after'>,
  ownDeploymentId: string | undefined,
  error: unknown,
  ctx: ClusterContext,
  stepContext: StepContext,
): Promise<never> {
  if (
    !(error instanceof DeploymentStalledError) ||
    ownDeploymentId === undefined ||
    !error.deployments.includes(ownDeploymentId)
  )
    throw error

  const { id, was, within } = action
  if (await wasUndeployable(action, ctx))
    throw new OperationError(
      `${error.progressMessage}. It is not rolled back: in its earlier version, ${describeUndeployable([id])}. If Marathon starts no tasks, have it fail over with \`dcos marathon leader delete\`. \`dcosctl run resume\` waits for the deployment`,
    )

  const rollback = await assessRollback(ctx, ownDeploymentId, was ?? undefined)
  const outage = rollback.lowerings.find(({ isOutage }) => isOutage && !isOutageAccepted(id, stepContext))
  if (outage)
    throw new OperationError(
      `${error.progressMessage}. It is not rolled back: ${describeOutage(outage)} Make room, and \`dcosctl run resume\` waits for it. To end it anyway, use \`dcosctl apps cancel\` with \`--accept ${getAppOutageRisk(outage.id)}\``,
    )

  const [count] = rollback.counts
  if (count) await stepContext.recordName(loweringMark)
  await performRollback(ctx, rollback, within, stepContext)
  const outcome = count
    ? `${count.id} is back at ${formatCount(count.newCount, 'instance')}`
    : "Marathon rolls it back, which can restart the app's tasks"
  throw new OperationError(`${error.progressMessage}. ${outcome}`)
}

async function wasUndeployable(
  { kind, id, was, after }: Pick<PutApp, 'kind' | 'id' | 'was' | 'after'>,
  ctx: ClusterContext,
): Promise<boolean> {
  // In a blue-green deployment, the rollback returns to an app without instances.
  if (was === null || after !== undefined) return false
  const { marathon } = await findMarathonLeader(ctx)
  const definition = await fetchDefinitionAtVersion(marathon, id, was, kind).catch(() => undefined)
  return definition !== undefined && (await findUndeployableIds(ctx, [{ kind, id, definition }])).length > 0
}

async function readState({ kind, id, source }: PutApp, ctx: ClusterContext) {
  const { marathon } = await findMarathonLeader(ctx)
  const [{ definition: desiredApp }, liveApp, deploymentIds, settings] = await Promise.all([
    loadDesiredApp(ctx, source, kind, id),
    fetchCurrentDefinition(marathon, kind, id),
    findDeploymentsAffecting(marathon, kind, id),
    fetchMarathonSettingsForApp(marathon, id),
  ])
  const changedFields = liveApp ? diffDefinitionFields(kind, desiredApp, liveApp, settings) : ['it is not there']
  return { marathon, settings, wanted: desiredApp, current: liveApp, changedFields, underWay: deploymentIds }
}

/** Returns Marathon's version of a definition, which changes with every update. */
export const getDefinitionVersion = (definition: AppDefinition | undefined): string | null =>
  typeof definition?.version === 'string' ? definition.version : null

export const formatAppChangedSincePlanMessage = (id: string, versionThen: string | null, now: string | null): string =>
  `${id} was changed after the plan was made: ${formatVersion(versionThen)} then, ${formatVersion(now)} now. ` +
  'Make a new plan to see the difference'

const formatVersion = (version: string | null): string => (version === null ? 'not there' : `version ${version}`)

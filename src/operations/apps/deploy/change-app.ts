// The steps that scale, roll back and remove one app.

import { OperationError } from '../../../base/errors.ts'
import {
  deleteAppOrPod,
  fetchCurrentDefinition,
  fetchDefinitionAtVersion,
  findDeploymentsAffecting,
  setInstanceCount,
  switchAppToStoredVersion,
} from '../../../clients/marathon/apps.ts'
import { isTemporaryApp } from '../../../clients/marathon/blue-green-labels.ts'
import { diffDefinitionFields, differsOnlyInCount, getInstanceCount } from '../../../clients/marathon/definition.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { assessLowerings, type Lowering } from '../lowering/assess.ts'
import { lowerInSteps } from '../lowering/lower-in-steps.ts'
import { assessRollback, performRollback } from '../lowering/roll-back.ts'
import { waitForAppDeployments } from './follow-deployment.ts'
import { formatAppChangedSincePlanMessage, getDefinitionVersion } from './put-app.ts'
import { assertDeployable } from './refuse-group-by.ts'

export const scaleAppHandler: ActionHandler<'scale-app'> = {
  async probe({ id, instances, was: versionAtPlan }, ctx) {
    const { marathon } = await findMarathonLeader(ctx)
    const liveApp = await fetchCurrentDefinition(marathon, 'app', id)
    const deploymentIds = await findDeploymentsAffecting(marathon, 'app', id)
    if (!liveApp) return { unclear: `${id} is not there any more` }
    if (getInstanceCount('app', liveApp) === instances) return deploymentIds.length > 0 ? 'under-way' : 'in-place'
    if (versionAtPlan !== null && getDefinitionVersion(liveApp) !== versionAtPlan)
      return { unclear: formatAppChangedSincePlanMessage(id, versionAtPlan, getDefinitionVersion(liveApp)) }
    return 'absent'
  },

  async perform(action, ctx, stepContext) {
    const { id, instances, within } = action
    const { marathon } = await findMarathonLeader(ctx)
    const liveApp = await fetchCurrentDefinition(marathon, 'app', id)
    const [lowering] = await assessLowerings(ctx, [{ kind: 'app', id, newCount: instances }])
    if (liveApp && lowering) {
      // The temporary app is on its way out, and the old version takes its traffic.
      const mayGoDown = isTemporaryApp({ definition: liveApp })
      await lowerInSteps(ctx, lowering, { within, mayGoDown }, stepContext)
    } else if (liveApp && getInstanceCount('app', liveApp) !== instances) {
      stepContext.log(`deployment ${await setInstanceCount(marathon, 'app', liveApp, instances)}`)
    }
    await waitForAppDeployments(ctx, action, stepContext)
    const appAfterScaling = await fetchCurrentDefinition(marathon, 'app', id)
    if (!appAfterScaling || getInstanceCount('app', appAfterScaling) !== instances)
      throw new OperationError(`${id} was not scaled to ${instances}`)
    return `${id} has ${instances} instances`
  },
}

export const returnToVersionHandler: ActionHandler<'return-to-version'> = {
  async probe(action, ctx) {
    const { isThere, underWay: deploymentIds } = await readState(action, ctx)
    if (!isThere) return 'absent'
    return deploymentIds.length > 0 ? 'under-way' : 'in-place'
  },

  async perform(action, ctx, stepContext) {
    const { id, version } = action
    const { isThere, underWay: deploymentIds } = await readState(action, ctx)
    if (!isThere && deploymentIds.length > 0) {
      // Roll back the abandoned deployment first: Marathon refuses a new one until it ends.
      for (const deploymentId of deploymentIds)
        await performRollback(ctx, await assessRollback(ctx, deploymentId), action.within, stepContext)
      await waitForAppDeployments(ctx, action, stepContext)
    }
    if (!(await readState(action, ctx)).isThere) await switchToVersion(action, ctx, stepContext)
    await waitForAppDeployments(ctx, action, stepContext)
    if (!(await readState(action, ctx)).isThere) throw new OperationError(`${id} did not return to version ${version}`)
    return `${id} is as in version ${version}`
  },
}

async function switchToVersion(
  { id, version, within }: ActionOf<'return-to-version'>,
  ctx: ClusterContext,
  stepContext: StepContext,
): Promise<void> {
  const lowering = await assessReturnToVersion(ctx, id, version)
  if (lowering) return lowerInSteps(ctx, lowering, { within }, stepContext)

  const { marathon } = await findMarathonLeader(ctx)
  await assertDeployable(ctx, { kind: 'app', id, definition: await fetchDefinitionAtVersion(marathon, id, version) })
  stepContext.log(`deployment ${await switchAppToStoredVersion(marathon, id, version)}`)
}

/** Returns undefined unless the stored version only has a lower count, and that needs care. */
export async function assessReturnToVersion(
  ctx: ClusterContext,
  id: string,
  version: string,
): Promise<Lowering | undefined> {
  const { marathon } = await findMarathonLeader(ctx)
  const live = await fetchCurrentDefinition(marathon, 'app', id)
  const stored = await fetchDefinitionAtVersion(marathon, id, version)
  if (!live || !differsOnlyInCount('app', stored, live)) return undefined

  const [lowering] = await assessLowerings(ctx, [{ kind: 'app', id, newCount: getInstanceCount('app', stored) }])
  return lowering
}

async function readState({ id, version }: ActionOf<'return-to-version'>, ctx: ClusterContext) {
  const { marathon } = await findMarathonLeader(ctx)
  const liveApp = await fetchCurrentDefinition(marathon, 'app', id)
  const deploymentIds = await findDeploymentsAffecting(marathon, 'app', id)
  if (!liveApp) throw new OperationError(`${id} is not there any more`)
  const isAtVersion =
    getDefinitionVersion(liveApp) === version ||
    diffDefinitionFields('app', await fetchDefinitionAtVersion(marathon, id, version), liveApp).length === 0
  return { marathon, isThere: isAtVersion, underWay: deploymentIds }
}

export const removeAppHandler: ActionHandler<'remove-app'> = {
  async probe({ kind, id, was }, ctx) {
    const { marathon } = await findMarathonLeader(ctx)
    const liveApp = await fetchCurrentDefinition(marathon, kind, id)
    const deploymentIds = await findDeploymentsAffecting(marathon, kind, id)
    if (!liveApp) return deploymentIds.length > 0 ? 'under-way' : 'in-place'
    const isUnchangedSincePlan =
      was === null ? isTemporaryApp({ definition: liveApp }) : getDefinitionVersion(liveApp) === was
    if (isUnchangedSincePlan) return 'absent'
    return { unclear: formatAppChangedSincePlanMessage(id, was, getDefinitionVersion(liveApp)) }
  },

  async perform(action, ctx, stepContext) {
    const { kind, id } = action
    const { marathon } = await findMarathonLeader(ctx)
    if (await fetchCurrentDefinition(marathon, kind, id)) {
      const deploymentId = await deleteAppOrPod(marathon, kind, id)
      stepContext.log(`deployment ${deploymentId}`)
    }
    await waitForAppDeployments(ctx, action, stepContext)
    if (await fetchCurrentDefinition(marathon, kind, id))
      throw new OperationError(`${id} is still there after its removal was deployed`)
    return `${id} is deleted`
  },
}

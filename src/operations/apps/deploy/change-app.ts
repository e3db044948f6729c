// The steps that scale, roll back and remove one app.

import { OperationError } from '../../../base/errors.ts'
import {
  deleteAppOrPod,
  fetchCurrentDefinition,
  fetchDefinitionAtVersion,
  findDeploymentsAffecting,
  rollBackDeployment,
  setAppInstanceCount,
  switchAppToStoredVersion,
} from '../../../clients/marathon/apps.ts'
import { isTemporaryApp } from '../../../clients/marathon/blue-green-labels.ts'
import { diffDefinitionFields, getInstanceCount } from '../../../clients/marathon/definition.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { waitForAppDeployments } from './follow-deployment.ts'
import { formatAppChangedSincePlanMessage, getDefinitionVersion } from './put-app.ts'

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
    const { id, instances } = action
    const { marathon } = await findMarathonLeader(ctx)
    const liveApp = await fetchCurrentDefinition(marathon, 'app', id)
    if (liveApp && getInstanceCount('app', liveApp) !== instances)
      stepContext.log(`deployment ${await setAppInstanceCount(marathon, liveApp, instances)}`)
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
    const { marathon, isThere, underWay: deploymentIds } = await readState(action, ctx)
    if (!isThere && deploymentIds.length > 0) {
      // Roll back the abandoned deployment first: Marathon refuses a new one until it ends.
      for (const abandonedDeploymentId of deploymentIds) await rollBackDeployment(marathon, abandonedDeploymentId)
      await waitForAppDeployments(ctx, action, stepContext)
    }
    if (!(await readState(action, ctx)).isThere)
      stepContext.log(`deployment ${await switchAppToStoredVersion(marathon, id, version)}`)
    await waitForAppDeployments(ctx, action, stepContext)
    if (!(await readState(action, ctx)).isThere) throw new OperationError(`${id} did not return to version ${version}`)
    return `${id} is as in version ${version}`
  },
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

// Starts the new version of an app beside the old one, as an app of its own.

import { OperationError } from '../../../base/errors.ts'
import {
  createOrReplaceAppOrPod,
  fetchCurrentDefinition,
  findDeploymentsAffecting,
} from '../../../clients/marathon/apps.ts'
import { diffDefinitionFields, normalizeDefinition } from '../../../clients/marathon/definition.ts'
import { fetchMarathonSettingsForApp } from '../../../clients/marathon/live-settings.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { waitForAppDeployments } from './follow-deployment.ts'
import { loadDesiredApp } from './load-definition.ts'
import { formatAppChangedSincePlanMessage, getDefinitionVersion, rollBackStalledDeploymentAndThrow } from './put-app.ts'
import { assertDeployable } from './refuse-group-by.ts'
import { buildTemporaryBlueGreenDefinition, labelAsNewerForMarathonLb } from './side-by-side.ts'

export const startBesideHandler: ActionHandler<'start-beside'> = {
  async probe(action, ctx) {
    const { id, beside: oldAppId, was: oldVersionAtPlan } = action
    const { settings: marathonSettings, old, current: newLiveApp, desiredSpec, underWay } = await readState(action, ctx)
    if (getDefinitionVersion(old) !== oldVersionAtPlan)
      return { unclear: formatAppChangedSincePlanMessage(oldAppId, oldVersionAtPlan, getDefinitionVersion(old)) }
    if (!newLiveApp) return underWay.length > 0 ? 'under-way' : 'absent'
    const differingFieldNames = diffDefinitionFields('app', desiredSpec, newLiveApp, marathonSettings)
    if (differingFieldNames.length > 0)
      return { unclear: `${id} is there already, and differs from the file: ${differingFieldNames.join(', ')}` }
    return underWay.length > 0 ? 'under-way' : 'in-place'
  },

  async perform(action, ctx, stepContext) {
    const { id, beside: oldAppId } = action
    const { marathon, settings, old, current: newLiveApp, desiredSpec, underWay } = await readState(action, ctx)
    let deploymentId: string | undefined
    if (!newLiveApp && underWay.length === 0) {
      await assertDeployable(ctx, { kind: 'app', id: oldAppId, definition: desiredSpec })
      const labeledDefinition = labelAsNewerForMarathonLb(desiredSpec, old, new Date())
      deploymentId = await createOrReplaceAppOrPod(marathon, 'app', labeledDefinition, undefined, settings)
    }
    if (deploymentId) stepContext.log(`deployment ${deploymentId}`)
    await waitForAppDeployments(ctx, action, stepContext).catch(error =>
      rollBackStalledDeploymentAndThrow({ ...action, was: null }, deploymentId, error, ctx, stepContext),
    )
    const { current: startedApp } = await readState(action, ctx)
    if (!startedApp) throw new OperationError(`${id} is not there: its deployment was rolled back`)
    return `${id} runs beside ${oldAppId}`
  },
}

async function readState({ id, beside, instances, was, source }: ActionOf<'start-beside'>, ctx: ClusterContext) {
  const { marathon } = await findMarathonLeader(ctx)
  const [{ definition: desiredDefinition }, oldLiveApp, newVersionApp, deploymentIds, settings] = await Promise.all([
    loadDesiredApp(ctx, source, 'app', beside),
    fetchCurrentDefinition(marathon, 'app', beside),
    fetchCurrentDefinition(marathon, 'app', id),
    findDeploymentsAffecting(marathon, 'app', id),
    fetchMarathonSettingsForApp(marathon, id),
  ])
  if (!oldLiveApp) throw new OperationError(`${beside} is not there any more`)
  const normalizedSpec = normalizeDefinition('app', desiredDefinition, settings)
  const desiredSpec = buildTemporaryBlueGreenDefinition(normalizedSpec, oldLiveApp, { id, instances, oldVersion: was })
  return { marathon, settings, old: oldLiveApp, current: newVersionApp, underWay: deploymentIds, desiredSpec }
}

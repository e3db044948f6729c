// Rolls an app back to an earlier version that Marathon still has.

import { OperationError } from '../../../base/errors.ts'
import {
  fetchCurrentDefinition,
  fetchDefinitionAtVersion,
  findDeploymentsAffecting,
  rollBackDeployment,
  switchAppToStoredVersion,
} from '../../../clients/marathon/apps.ts'
import { diffDefinitionFields } from '../../../clients/marathon/definition.ts'
import type { ActionHandler } from '../../../cluster/context/action-handler.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { waitForAppDeployments } from './follow-deployment.ts'
import { getDefinitionVersion } from './put-app.ts'

export const rollBackAppVersionHandler: ActionHandler<'return-to-version'> = {
  async probe(action, ctx) {
    const { isThere, underWay } = await readState(action, ctx)
    if (!isThere) return 'absent'
    return underWay.length > 0 ? 'under-way' : 'in-place'
  },

  async perform(action, ctx, stepContext) {
    const { id, version } = action
    const { marathon, isThere, underWay } = await readState(action, ctx)
    if (!isThere && underWay.length > 0) {
      // Roll back the abandoned deployment first: Marathon refuses a new one until it ends.
      for (const deployment of underWay) await rollBackDeployment(marathon, deployment)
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
  const current = await fetchCurrentDefinition(marathon, 'app', id)
  const underWay = await findDeploymentsAffecting(marathon, 'app', id)
  if (!current) throw new OperationError(`${id} is not there any more`)
  const isThere =
    getDefinitionVersion(current) === version ||
    diffDefinitionFields('app', await fetchDefinitionAtVersion(marathon, id, version), current).length === 0
  return { marathon, isThere, underWay }
}

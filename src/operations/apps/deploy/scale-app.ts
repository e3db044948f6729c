// Changes how many instances of an app run, and nothing else.

import { OperationError } from '../../../base/errors.ts'
import {
  fetchCurrentDefinition,
  findDeploymentsAffecting,
  setAppInstanceCount,
} from '../../../clients/marathon/apps.ts'
import { getInstanceCount } from '../../../clients/marathon/definition.ts'
import type { ActionHandler } from '../../../cluster/context/action-handler.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon.ts'
import { waitForAppDeployments } from './follow-deployment.ts'
import { formatAppChangedSincePlanMessage, getDefinitionVersion } from './put-app.ts'

export const scaleAppHandler: ActionHandler<'scale-app'> = {
  async probe({ id, instances, was }, ctx) {
    const { marathon } = await findMarathonLeader(ctx)
    const current = await fetchCurrentDefinition(marathon, 'app', id)
    const underWay = await findDeploymentsAffecting(marathon, 'app', id)
    if (!current) return { unclear: `${id} is not there any more` }
    if (getInstanceCount('app', current) === instances) return underWay.length > 0 ? 'under-way' : 'in-place'
    if (was !== null && getDefinitionVersion(current) !== was)
      return { unclear: formatAppChangedSincePlanMessage(id, was, getDefinitionVersion(current)) }
    return 'absent'
  },

  async perform(action, ctx, stepContext) {
    const { id, instances } = action
    const { marathon } = await findMarathonLeader(ctx)
    const current = await fetchCurrentDefinition(marathon, 'app', id)
    if (current && getInstanceCount('app', current) !== instances)
      stepContext.log(`deployment ${await setAppInstanceCount(marathon, current, instances)}`)
    await waitForAppDeployments(ctx, action, stepContext)
    const live = await fetchCurrentDefinition(marathon, 'app', id)
    if (!live || getInstanceCount('app', live) !== instances)
      throw new OperationError(`${id} was not scaled to ${instances}`)
    return `${id} has ${instances} instances`
  },
}

// Removes one app or pod with its tasks, and waits for the removal to end.

import { OperationError } from '../../../base/errors.ts'
import { deleteAppOrPod, fetchCurrentDefinition, findDeploymentsAffecting } from '../../../clients/marathon/apps.ts'
import type { ActionHandler } from '../../../cluster/context/action-handler.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon.ts'
import { waitForAppDeployments } from './follow-deployment.ts'
import { formatAppChangedSincePlanMessage, getDefinitionVersion } from './put-app.ts'
import { blueGreenReplacedVersionLabel, getAppLabel } from './side-by-side.ts'

export const removeAppHandler: ActionHandler<'remove-app'> = {
  async probe({ kind, id, was }, ctx) {
    const { marathon } = await findMarathonLeader(ctx)
    const current = await fetchCurrentDefinition(marathon, kind, id)
    const underWay = await findDeploymentsAffecting(marathon, kind, id)
    if (!current) return underWay.length > 0 ? 'under-way' : 'in-place'
    const isExpected =
      was === null
        ? getAppLabel(current, blueGreenReplacedVersionLabel) !== undefined
        : getDefinitionVersion(current) === was
    if (isExpected) return 'absent'
    return { unclear: formatAppChangedSincePlanMessage(id, was, getDefinitionVersion(current)) }
  },

  async perform(action, ctx, stepContext) {
    const { kind, id } = action
    const { marathon } = await findMarathonLeader(ctx)
    if (await fetchCurrentDefinition(marathon, kind, id)) {
      const deployment = await deleteAppOrPod(marathon, kind, id)
      stepContext.log(`deployment ${deployment}`)
    }
    await waitForAppDeployments(ctx, action, stepContext)
    if (await fetchCurrentDefinition(marathon, kind, id))
      throw new OperationError(`${id} is still there after its removal was deployed`)
    return `${id} is deleted`
  },
}

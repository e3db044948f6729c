// Creates a group or changes its settings, and removes an empty one.
import { OperationError } from '../../../base/errors.ts'
import { diffGroupSettings, listAppsAndPods } from '../../../clients/marathon/apps-in-groups.ts'
import { deleteGroup, fetchGroup, type MarathonGroup, putGroupSettings } from '../../../clients/marathon/groups.ts'
import type { ActionHandler } from '../../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'

export const putGroupHandler: ActionHandler<'put-group'> = {
  async probe(action, ctx) {
    const { marathon } = await findMarathonLeader(ctx)
    const liveGroup = await fetchGroup(marathon, action.id, 'without apps')
    return liveGroup && diffGroupSettings(action, liveGroup).length === 0 ? 'in-place' : 'absent'
  },

  async perform(action, ctx, stepContext) {
    const { id, enforceRole, dependencies } = action
    const { marathon } = await findMarathonLeader(ctx)
    const liveGroup = await fetchGroup(marathon, id, 'without apps')
    await putGroupSettings(marathon, { id, enforceRole: enforceRole ?? liveGroup?.enforceRole, dependencies })
    if ((await putGroupHandler.probe(action, ctx, stepContext)) !== 'in-place')
      throw new OperationError(`Marathon did not keep the settings of ${id}`)
    return `the group ${id} is ${liveGroup ? 'updated' : 'created'}`
  },
}

function describeIfNotEmpty(marathonGroup: MarathonGroup): string | undefined {
  const [firstAppOrPod] = listAppsAndPods(marathonGroup)
  return firstAppOrPod && `the group ${marathonGroup.id} is not empty: it has ${firstAppOrPod.id}. Make a new plan`
}

export const removeGroupHandler: ActionHandler<'remove-group'> = {
  async probe({ id }, ctx) {
    const { marathon } = await findMarathonLeader(ctx)
    const liveGroup = await fetchGroup(marathon, id, 'whole')
    if (!liveGroup) return 'in-place'
    const notEmptyMessage = describeIfNotEmpty(liveGroup)
    return notEmptyMessage ? { unclear: notEmptyMessage } : 'absent'
  },

  async perform({ id }, ctx) {
    const { marathon } = await findMarathonLeader(ctx)
    const liveGroup = await fetchGroup(marathon, id, 'whole')
    // Check again that the group is empty, even if the operator resolved the step: Marathon would delete the apps with
    // their group.
    const notEmptyMessage = liveGroup && describeIfNotEmpty(liveGroup)
    if (notEmptyMessage) throw new OperationError(notEmptyMessage)
    if (liveGroup) await deleteGroup(marathon, id)
    return `the group ${id} is deleted`
  },
}

// Removes one app or pod with its tasks, and waits for the removal to end.

import { Failed } from '../../../base/errors.ts'
import { currentDefinition, deploymentsOf, removeDefinition } from '../../../clients/marathon/apps.ts'
import type { Does } from '../../../cluster/context/does.ts'
import { leadingMarathon } from '../../../cluster/discovery/marathon.ts'
import { followDeployments } from './follow-deployment.ts'
import { changedMeanwhile, versionOf } from './put-app.ts'
import { labelOf, replacesLabel } from './side-by-side.ts'

export const removeApp: Does<'remove-app'> = {
  async look({ kind, id, was }, world) {
    const { marathon } = await leadingMarathon(world)
    const [current, underWay] = [await currentDefinition(marathon, kind, id), await deploymentsOf(marathon, kind, id)]
    if (!current) return underWay.length > 0 ? 'under-way' : 'in-place'
    const isExpected = was === null ? labelOf(current, replacesLabel) !== undefined : versionOf(current) === was
    if (isExpected) return 'absent'
    return { unclear: changedMeanwhile(id, was, versionOf(current)) }
  },

  async perform(action, world, context) {
    const { kind, id } = action
    const { marathon } = await leadingMarathon(world)
    if (await currentDefinition(marathon, kind, id)) {
      const deployment = await removeDefinition(marathon, kind, id)
      context.say(`deployment ${deployment}`)
    }
    await followDeployments(world, action, context)
    if (await currentDefinition(marathon, kind, id))
      throw new Failed(`${id} is still there after its removal was deployed`)
    return `${id} is deleted`
  },
}

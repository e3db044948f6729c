// Changes how many instances of an app run, and nothing else.

import { Failed } from '../../../base/errors.ts'
import { currentDefinition, deploymentsOf, setInstances } from '../../../clients/marathon/apps.ts'
import { instancesOf } from '../../../clients/marathon/definition.ts'
import type { Does } from '../../../cluster/context/does.ts'
import { leadingMarathon } from '../../../cluster/discovery/marathon.ts'
import { followDeployments } from './follow-deployment.ts'
import { changedMeanwhile, versionOf } from './put-app.ts'

export const scaleApp: Does<'scale-app'> = {
  async look({ id, instances, was }, world) {
    const { marathon } = await leadingMarathon(world)
    const [current, underWay] = [await currentDefinition(marathon, 'app', id), await deploymentsOf(marathon, 'app', id)]
    if (!current) return { unclear: `${id} is not there any more` }
    if (instancesOf('app', current) === instances) return underWay.length > 0 ? 'under-way' : 'in-place'
    if (was !== null && versionOf(current) !== was) return { unclear: changedMeanwhile(id, was, versionOf(current)) }
    return 'absent'
  },

  async perform(action, world, context) {
    const { id, instances } = action
    const { marathon } = await leadingMarathon(world)
    const current = await currentDefinition(marathon, 'app', id)
    if (current && instancesOf('app', current) !== instances)
      context.say(`deployment ${await setInstances(marathon, current, instances)}`)
    await followDeployments(world, action, context)
    const now = await currentDefinition(marathon, 'app', id)
    if (!now || instancesOf('app', now) !== instances) throw new Failed(`${id} was not scaled to ${instances}`)
    return `${id} has ${instances} instances`
  },
}

// Rolls an app back to an earlier version that Marathon still has.

import { Failed } from '../../../base/errors.ts'
import {
  currentDefinition,
  definitionAt,
  deploymentsOf,
  rollBackDeployment,
  setVersion,
} from '../../../clients/marathon/apps.ts'
import { differingFields } from '../../../clients/marathon/definition.ts'
import type { Does } from '../../../cluster/context/does.ts'
import type { World } from '../../../cluster/context/world.ts'
import { leadingMarathon } from '../../../cluster/discovery/marathon.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { followDeployments } from './follow-deployment.ts'
import { versionOf } from './put-app.ts'

export const returnToVersion: Does<'return-to-version'> = {
  async look(action, world) {
    const { isThere, underWay } = await see(action, world)
    if (!isThere) return 'absent'
    return underWay.length > 0 ? 'under-way' : 'in-place'
  },

  async perform(action, world, context) {
    const { id, version } = action
    const { marathon, isThere, underWay } = await see(action, world)
    if (!isThere && underWay.length > 0) {
      // Roll back the abandoned deployment first: Marathon refuses a new one until it ends.
      for (const deployment of underWay) await rollBackDeployment(marathon, deployment)
      await followDeployments(world, action, context)
    }
    if (!(await see(action, world)).isThere) context.say(`deployment ${await setVersion(marathon, id, version)}`)
    await followDeployments(world, action, context)
    if (!(await see(action, world)).isThere) throw new Failed(`${id} did not return to version ${version}`)
    return `${id} is as in version ${version}`
  },
}

async function see({ id, version }: ActionOf<'return-to-version'>, world: World) {
  const { marathon } = await leadingMarathon(world)
  const [current, underWay] = [await currentDefinition(marathon, 'app', id), await deploymentsOf(marathon, 'app', id)]
  if (!current) throw new Failed(`${id} is not there any more`)
  const isThere =
    versionOf(current) === version ||
    differingFields('app', await definitionAt(marathon, id, version), current).length === 0
  return { marathon, isThere, underWay }
}

// Starts the new version of an app beside the old one, as an app of its own.

import { Failed } from '../../../base/errors.ts'
import { currentDefinition, deploymentsOf, putDefinition } from '../../../clients/marathon/apps.ts'
import { asMarathonShows, differingFields } from '../../../clients/marathon/definition.ts'
import { settingsForApp } from '../../../clients/marathon/live-settings.ts'
import type { Does } from '../../../cluster/context/does.ts'
import type { World } from '../../../cluster/context/world.ts'
import { leadingMarathon } from '../../../cluster/discovery/marathon.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { followDeployments } from './follow-deployment.ts'
import { changedMeanwhile, rolledBack, versionOf } from './put-app.ts'
import { besideDefinition, startedAfter } from './side-by-side.ts'
import { wantedApp } from './wanted.ts'

export const startBeside: Does<'start-beside'> = {
  async look(action, world) {
    const { id, beside, was } = action
    const { settings, old, current, wanted, underWay } = await see(action, world)
    if (versionOf(old) !== was) return { unclear: changedMeanwhile(beside, was, versionOf(old)) }
    if (!current) return underWay.length > 0 ? 'under-way' : 'absent'
    const differs = differingFields('app', wanted, current, settings)
    if (differs.length > 0)
      return { unclear: `${id} is there already, and differs from the file: ${differs.join(', ')}` }
    return underWay.length > 0 ? 'under-way' : 'in-place'
  },

  async perform(action, world, context) {
    const { id, beside } = action
    const { marathon, settings, old, current, wanted, underWay } = await see(action, world)
    const own =
      !current && underWay.length === 0
        ? await putDefinition(marathon, 'app', startedAfter(wanted, old, new Date()), undefined, settings)
        : undefined
    if (own) context.say(`deployment ${own}`)
    await followDeployments(world, action, context).catch(error => rolledBack(own, world, error))
    const { current: now } = await see(action, world)
    if (!now) throw new Failed(`${id} is not there: its deployment was rolled back`)
    return `${id} runs beside ${beside}`
  },
}

async function see({ id, beside, instances, was, source }: ActionOf<'start-beside'>, world: World) {
  const { marathon } = await leadingMarathon(world)
  const [{ definition }, old, current, underWay, settings] = await Promise.all([
    wantedApp(world, source, 'app', beside),
    currentDefinition(marathon, 'app', beside),
    currentDefinition(marathon, 'app', id),
    deploymentsOf(marathon, 'app', id),
    settingsForApp(marathon, id),
  ])
  if (!old) throw new Failed(`${beside} is not there any more`)
  return {
    marathon,
    settings,
    old,
    current,
    underWay,
    wanted: besideDefinition(asMarathonShows('app', definition, settings), old, { id, instances, was }),
  }
}

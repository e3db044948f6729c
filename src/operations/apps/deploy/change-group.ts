// Creates a group or changes its settings, and removes an empty one.
import { Failed } from '../../../base/errors.ts'
import { appsAndPodsIn, differingSettings } from '../../../clients/marathon/apps-in-groups.ts'
import { currentGroup, deleteGroup, type Group, setGroup } from '../../../clients/marathon/groups.ts'
import type { Does } from '../../../cluster/context/does.ts'
import { leadingMarathon } from '../../../cluster/discovery/marathon.ts'

export const putGroup: Does<'put-group'> = {
  async look(action, world) {
    const { marathon } = await leadingMarathon(world)
    const current = await currentGroup(marathon, action.id, 'without apps')
    return current && differingSettings(action, current).length === 0 ? 'in-place' : 'absent'
  },

  async perform(action, world, context) {
    const { id, enforceRole, dependencies } = action
    const { marathon } = await leadingMarathon(world)
    const current = await currentGroup(marathon, id, 'without apps')
    await setGroup(marathon, { id, enforceRole: enforceRole ?? current?.enforceRole, dependencies })
    if ((await putGroup.look(action, world, context)) !== 'in-place')
      throw new Failed(`Marathon did not keep the settings of ${id}`)
    return `the group ${id} is ${current ? 'updated' : 'created'}`
  },
}

function whyNotEmpty(group: Group): string | undefined {
  const [first] = appsAndPodsIn(group)
  return first && `the group ${group.id} is not empty: it has ${first.id}. Make a new plan`
}

export const removeGroup: Does<'remove-group'> = {
  async look({ id }, world) {
    const { marathon } = await leadingMarathon(world)
    const current = await currentGroup(marathon, id, 'whole')
    if (!current) return 'in-place'
    const unclear = whyNotEmpty(current)
    return unclear ? { unclear } : 'absent'
  },

  async perform({ id }, world) {
    const { marathon } = await leadingMarathon(world)
    const current = await currentGroup(marathon, id, 'whole')
    // Check again, even if the operator resolved the step: Marathon would delete the apps with their group.
    const reason = current && whyNotEmpty(current)
    if (reason) throw new Failed(reason)
    if (current) await deleteGroup(marathon, id)
    return `the group ${id} is deleted`
  },
}

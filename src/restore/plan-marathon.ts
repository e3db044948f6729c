// Plans the restore of Marathon apps and pods.

import { deployApps } from '../../runbooks/deploy-apps.ts'
import { compareApps } from '../apps/deploy/compare.ts'
import { rootOf } from '../apps/deploy/wanted.ts'
import { pinnedNamed } from '../backup/pinned-object.ts'
import { refused } from '../base/errors.ts'
import { listSome } from '../cluster/list-some.ts'
import { patienceOf } from '../config/time-limits.ts'
import { type AppOrPod, appsAndPodsIn, groupIds, groupsThatEnforceRoles, isWithin } from '../marathon/apps-in-groups.ts'
import { type Group, rootGroup } from '../marathon/groups.ts'
import { ownRole } from '../marathon/marathon.ts'
import { leadingMarathon } from '../survey/marathon.ts'
import { type Planner, refuseOptions } from './options.ts'

export const planMarathon: Planner = async (world, backup, options) => {
  refuseOptions(options, ['at', 'into', 'node'])
  const group = options.only.what === 'marathon' ? options.only.group : '/'
  const { where: store } = await world.store()
  const source = pinnedNamed(store, backup, 'marathon/groups.json', options)
  const then = await rootOf(world, source)
  const { marathon } = await leadingMarathon(world)
  const [now, role] = await Promise.all([rootGroup(marathon), ownRole(marathon)])
  const wanted = within(then, group)
  if (wanted.length === 0) throw nothingThere(backup.backup, then, group)
  const { cluster } = world.file
  return deployApps(compareApps(wanted, within(now, group), role), {
    cluster,
    how: options.how,
    accepted: options.accepted,
    patience: patienceOf(world.file),
    runbook: 'restore-marathon',
    title: `Restore ${group === '/' ? 'all Marathon apps' : `the Marathon group ${group}`} on ${cluster.name} from ${backup.backup} (${options.how})`,
    origin: 'the backup',
    sourceOf: () => source,
    remarks: [...groupRemarks(then, now, group), ...(options.how === 'mirror' ? groupsThatStay(then, now, group) : [])],
  })
}

const within = (root: Group, group: string): readonly AppOrPod[] =>
  appsAndPodsIn(root).filter(({ id }) => isWithin(id, group))

/** Settings of groups are not part of any app. */
function groupRemarks(then: Group, now: Group, group: string): readonly string[] {
  const there = new Set(groupIds(now))
  const lost = groupsThatEnforceRoles(then).filter(id => isWithin(id, group) && !there.has(id))
  if (lost.length === 0) return []
  return [`Group settings are not restored. To keep enforceRole, create ${listSome(lost)} with it first.`]
}

/** Marathon deletes a group with all that is in it by then, which may be more than the plan showed. */
function groupsThatStay(then: Group, now: Group, group: string): readonly string[] {
  const wanted = new Set(groupIds(then))
  const extra = groupIds(now).filter(id => isWithin(id, group) && !wanted.has(id))
  return extra.length === 0 ? [] : [`Groups that the backup lacks are emptied, not deleted: ${listSome(extra)}.`]
}

const nothingThere = (backup: string, then: Group, group: string) =>
  refused(`${backup} has no app and no pod in ${group} of Marathon.`, `groups in it:  ${listSome(groupIds(then))}`)

// Decides how groups change before and after their apps are deployed.
import type { GroupChangesAroundDeployment, MarathonGroupChange } from '../../../../runbooks/deploy-apps.ts'
import { type AppsAndGroups, diffGroupSettings } from '../../../clients/marathon/apps-in-groups.ts'
import { getAncestorGroupIds, getParentGroupId, isTopLevelId, isWithinGroup } from '../../../clients/marathon/ids.ts'
import type { MarathonAppsGroupsAndSettings } from '../../../clients/marathon/live-settings.ts'
import { type GroupSettings, supportsAppRoles } from '../../../clients/marathon/rules/settings.ts'
import type { RestoreMode } from '../../../plan/types.ts'

/** Returns the group changes. Existing groups change only within `scope`, and never in merge mode. */
export function planGroupChanges(
  wanted: AppsAndGroups,
  live: MarathonAppsGroupsAndSettings,
  how: RestoreMode,
  scope = '/',
): GroupChangesAroundDeployment {
  const current = new Map(live.groups.map(group => [group.id, group]))
  const needed = new Set(wanted.apps.flatMap(({ id }) => getAncestorGroupIds(id)))
  const stated = new Map(wanted.groups.filter(({ id }) => id !== '/').map(group => [group.id, group]))
  const mayChange = (id: string) =>
    current.has(id) ? how !== 'merge' && isWithinGroup(id, scope) : needed.has(id) || isWithinGroup(id, scope)
  const withOtherRoles = findGroupsGettingDefaultRole(wanted, live)
  const before: MarathonGroupChange[] = []
  const after: MarathonGroupChange[] = []
  for (const id of [...new Set([...needed, ...stated.keys()])].filter(mayChange).toSorted()) {
    const hasRole = isTopLevelId(id) && supportsAppRoles(live.settings)
    const goal: GroupSettings = { ...stated.get(id), id, ...(hasRole ? {} : { enforceRole: undefined }) }
    const isNew = !current.has(id)
    const now = current.get(id) ?? { id, dependencies: [], enforceRole: hasRole && live.settings.newGroupsEnforceRole }
    // Turn `enforceRole` off while the apps are deployed, if one needs another role: apps that predate the setting keep
    // their role, but can only be created with it while the setting is off.
    const opens = hasRole && withOtherRoles.has(id) && (isNew || goal.enforceRole !== undefined)
    const meanwhile = opens ? false : (goal.enforceRole ?? now.enforceRole)
    if (meanwhile !== now.enforceRole || (isNew && !needed.has(id)))
      before.push({ id, isNew, ...(hasRole ? { enforceRole: meanwhile === true } : {}) })
    // Set dependencies last: combined with those of the old apps, they could form a cycle.
    const fields = diffGroupSettings(goal, { ...now, enforceRole: meanwhile })
    if (fields.length > 0)
      after.push({
        id,
        isNew: false,
        ...(fields.includes('enforceRole') ? { enforceRole: true } : {}),
        ...(fields.includes('dependencies') ? { dependencies: goal.dependencies ?? [] } : {}),
      })
  }
  const isSurplus = (id: string) =>
    how === 'mirror' && id !== '/' && isWithinGroup(id, scope) && !stated.has(id) && !needed.has(id)
  return { before, after, removed: [...current.keys()].filter(id => isSurplus(id) && !isSurplus(getParentGroupId(id))) }
}

/** Returns the top-level groups in which an app newly gets Marathon's default role instead of the group's. */
function findGroupsGettingDefaultRole(
  { apps }: AppsAndGroups,
  live: MarathonAppsGroupsAndSettings,
): ReadonlySet<string> {
  const { role } = live.settings
  const haveIt = new Set(live.apps.filter(({ definition }) => definition.role === role).map(({ id }) => id))
  const getIt = apps.filter(({ id, definition }) => definition.role === role && !haveIt.has(id))
  return new Set(getIt.flatMap(({ id }) => getAncestorGroupIds(id).slice(0, 1)).filter(top => top !== `/${role}`))
}

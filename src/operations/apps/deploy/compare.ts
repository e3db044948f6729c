// Compares the desired apps, pods and groups with those in Marathon, and predicts what it will reject.

import type {
  ComparedApp,
  GroupChangesAroundDeployment,
  MarathonGroupChange,
} from '../../../../runbooks/deploy-apps.ts'
import { refusedError } from '../../../base/errors.ts'
import { formatCount } from '../../../base/text/format.ts'
import { type AppOrPod, type AppsAndGroups, diffGroupSettings } from '../../../clients/marathon/apps-in-groups.ts'
import {
  diffDefinitionFields,
  getInstanceCount,
  listAppPrerequisites,
  toSubmittableDefinition,
} from '../../../clients/marathon/definition.ts'
import { getAncestorGroupIds, getParentGroupId, isTopLevelId, isWithinGroup } from '../../../clients/marathon/ids.ts'
import type { MarathonAppsGroupsAndSettings } from '../../../clients/marathon/live-settings.ts'
import { findDefinitionConflicts } from '../../../clients/marathon/rules/conflicts.ts'
import { isRejectedByMarathon } from '../../../clients/marathon/rules/definition-issue.ts'
import {
  type GroupSettings,
  type MarathonSettings,
  supportsAppRoles,
} from '../../../clients/marathon/rules/settings.ts'
import { validateAndNormalizeDefinition } from '../../../clients/marathon/rules/validate-and-normalize.ts'
import type { RestoreMode } from '../../../plan/types.ts'
import { getDefinitionVersion } from './put-app.ts'

/**
 * Returns one comparison for each desired or existing app.
 * @throws DcosctlError REFUSED if an id is an app on one side and a pod on the other
 */
export function compareApps(
  wanted: readonly AppOrPod[],
  current: readonly AppOrPod[],
  settings: MarathonSettings,
): readonly ComparedApp[] {
  const live = new Map(current.map(app => [app.id, app]))
  const wantedIds = new Set(wanted.map(({ id }) => id))
  return [
    ...wanted.map(app => compare(app, live.get(app.id), settings)),
    ...current.filter(({ id }) => !wantedIds.has(id)).map(toSurplus),
  ]
}

function compare(
  { kind, id, definition, dependsOn }: AppOrPod,
  current: AppOrPod | undefined,
  settings: MarathonSettings,
): ComparedApp {
  const app = {
    kind,
    id,
    dependsOn,
    instancesThen: getInstanceCount(kind, definition),
    needs: listAppPrerequisites(definition, settings, !current),
  }
  if (!current) return { ...app, is: 'missing', fields: [], version: null, instancesNow: 0 }
  if (current.kind !== kind)
    throw refusedError(
      `${id} should be ${kind === 'app' ? 'an app' : 'a pod'}, but Marathon has ${current.kind === 'app' ? 'an app' : 'a pod'} with this id.`,
      `remove or rename the ${current.kind}, then make a new plan`,
    )
  const fields = diffDefinitionFields(kind, definition, current.definition, settings)
  const is = fields.length === 0 ? 'same' : 'differs'
  return {
    ...app,
    is,
    fields,
    version: getDefinitionVersion(current.definition),
    instancesNow: getInstanceCount(kind, current.definition),
  }
}

const toSurplus = ({ kind, id, definition, dependsOn }: AppOrPod): ComparedApp => ({
  kind,
  id,
  dependsOn,
  is: 'surplus',
  fields: [],
  version: getDefinitionVersion(definition),
  needs: [],
  instancesNow: getInstanceCount(kind, definition),
  instancesThen: 0,
})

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

const maxRejectionsShown = 10

/**
 * Returns plan notes about the definitions that Marathon will probably reject. They are not errors, because Marathon
 * decides.
 * @throws DcosctlError REFUSED for a definition that Marathon would accept but that would break it
 */
export function predictMarathonRejections(
  deployed: readonly AppOrPod[],
  running: readonly AppOrPod[],
  settings: MarathonSettings,
): readonly string[] {
  const before = new Map(running.map(({ id, definition }) => [id, definition]))
  const ids = new Set(deployed.map(({ id }) => id))
  const refusals = [
    ...deployed.flatMap(({ kind, id, definition }) =>
      validateAndNormalizeDefinition(kind, toSubmittableDefinition(definition), { settings, before: before.get(id) })
        .objections.filter(objection => isRejectedByMarathon(objection) && (objection.since ?? 0) <= settings.minor)
        .map(issue => ({ ...issue, id })),
    ),
    ...findDefinitionConflicts([...running.filter(({ id }) => !ids.has(id)), ...deployed]).filter(({ id }) =>
      ids.has(id),
    ),
  ]
  const harmful = refusals.find(({ is }) => is === 'breaks')
  if (harmful) throw refusedError(`${harmful.id}: ${harmful.message}`, harmful.advice)
  const notes = refusals.slice(0, maxRejectionsShown).map(({ id, message }) => `Expect ${id} to fail. ${message}`)
  return refusals.length > maxRejectionsShown
    ? [...notes, `Expect ${formatCount(refusals.length - maxRejectionsShown, 'more refusal')}.`]
    : notes
}

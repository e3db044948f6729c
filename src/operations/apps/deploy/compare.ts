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
  desiredApps: readonly AppOrPod[],
  liveApps: readonly AppOrPod[],
  marathonSettings: MarathonSettings,
): readonly ComparedApp[] {
  const liveAppById = new Map(liveApps.map(liveApp => [liveApp.id, liveApp]))
  const desiredAppIds = new Set(desiredApps.map(({ id }) => id))
  return [
    ...desiredApps.map(desiredApp => compare(desiredApp, liveAppById.get(desiredApp.id), marathonSettings)),
    ...liveApps.filter(({ id }) => !desiredAppIds.has(id)).map(toSurplus),
  ]
}

function compare(
  { kind, id, definition, dependsOn }: AppOrPod,
  liveApp: AppOrPod | undefined,
  marathonSettings: MarathonSettings,
): ComparedApp {
  const baseComparison = {
    kind,
    id,
    dependsOn,
    instancesThen: getInstanceCount(kind, definition),
    needs: listAppPrerequisites(definition, marathonSettings, !liveApp),
  }
  if (!liveApp) return { ...baseComparison, status: 'missing', fields: [], version: null, instancesNow: 0 }
  if (liveApp.kind !== kind)
    throw refusedError(
      `${id} should be ${kind === 'app' ? 'an app' : 'a pod'}, but Marathon has ${liveApp.kind === 'app' ? 'an app' : 'a pod'} with this id.`,
      `remove or rename the ${liveApp.kind}, then make a new plan`,
    )
  const changedFields = diffDefinitionFields(kind, definition, liveApp.definition, marathonSettings)
  const comparisonStatus = changedFields.length === 0 ? 'same' : 'differs'
  return {
    ...baseComparison,
    status: comparisonStatus,
    fields: changedFields,
    version: getDefinitionVersion(liveApp.definition),
    instancesNow: getInstanceCount(kind, liveApp.definition),
  }
}

const toSurplus = ({ kind, id, definition, dependsOn }: AppOrPod): ComparedApp => ({
  kind,
  id,
  dependsOn,
  status: 'surplus',
  fields: [],
  version: getDefinitionVersion(definition),
  needs: [],
  instancesNow: getInstanceCount(kind, definition),
  instancesThen: 0,
})

/** Returns the group changes. Existing groups change only within `scopeId`, and never in merge mode. */
export function planGroupChanges(
  desiredState: AppsAndGroups,
  live: MarathonAppsGroupsAndSettings,
  mode: RestoreMode,
  scopeId = '/',
): GroupChangesAroundDeployment {
  const liveMap = new Map(live.groups.map(liveGroup => [liveGroup.id, liveGroup]))
  const appGroupIds = new Set(desiredState.apps.flatMap(({ id }) => getAncestorGroupIds(id)))
  const desiredGroupsById = new Map(desiredState.groups.filter(({ id }) => id !== '/').map(group => [group.id, group]))
  const mayChangeGroup = (id: string) =>
    liveMap.has(id) ? mode !== 'merge' && isWithinGroup(id, scopeId) : appGroupIds.has(id) || isWithinGroup(id, scopeId)
  const defaultRoleGroupIds = findGroupsGettingDefaultRole(desiredState, live)
  const before: MarathonGroupChange[] = []
  const after: MarathonGroupChange[] = []
  for (const id of [...new Set([...appGroupIds, ...desiredGroupsById.keys()])].filter(mayChangeGroup).toSorted()) {
    const hasRole = isTopLevelId(id) && supportsAppRoles(live.settings)
    const desired: GroupSettings = { ...desiredGroupsById.get(id), id, ...(hasRole ? {} : { enforceRole: undefined }) }
    const isNewGroup = !liveMap.has(id)
    const now = liveMap.get(id) ?? { id, dependencies: [], enforceRole: hasRole && live.settings.newGroupsEnforceRole }
    // Turn `enforceRole` off while the apps are deployed, if one needs another role: apps that predate the setting keep
    // their role, but can only be created with it while the setting is off.
    const relaxesRole = hasRole && defaultRoleGroupIds.has(id) && (isNewGroup || desired.enforceRole !== undefined)
    const interimEnforceRole = relaxesRole ? false : (desired.enforceRole ?? now.enforceRole)
    if (interimEnforceRole !== now.enforceRole || (isNewGroup && !appGroupIds.has(id)))
      before.push({ id, isNew: isNewGroup, ...(hasRole ? { enforceRole: interimEnforceRole === true } : {}) })
    // Set dependencies last: combined with those of the old apps, they could form a cycle.
    const changedSettingNames = diffGroupSettings(desired, { ...now, enforceRole: interimEnforceRole })
    if (changedSettingNames.length > 0)
      after.push({
        id,
        isNew: false,
        ...(changedSettingNames.includes('enforceRole') ? { enforceRole: true } : {}),
        ...(changedSettingNames.includes('dependencies') ? { dependencies: desired.dependencies ?? [] } : {}),
      })
  }
  const isSurplus = (id: string) =>
    mode === 'mirror' && id !== '/' && isWithinGroup(id, scopeId) && !desiredGroupsById.has(id) && !appGroupIds.has(id)
  return { before, after, removed: [...liveMap.keys()].filter(id => isSurplus(id) && !isSurplus(getParentGroupId(id))) }
}

/** Returns the top-level groups in which an app newly gets Marathon's default role instead of the group's. */
function findGroupsGettingDefaultRole(
  { apps }: AppsAndGroups,
  liveState: MarathonAppsGroupsAndSettings,
): ReadonlySet<string> {
  const { role } = liveState.settings
  const idsOnDefault = new Set(liveState.apps.filter(({ definition }) => definition.role === role).map(({ id }) => id))
  const getIt = apps.filter(({ id, definition }) => definition.role === role && !idsOnDefault.has(id))
  return new Set(getIt.flatMap(({ id }) => getAncestorGroupIds(id).slice(0, 1)).filter(topId => topId !== `/${role}`))
}

const maxRejectionsShown = 10

/**
 * Returns plan notes about the definitions that Marathon will probably reject. They are not errors, because Marathon
 * decides.
 * @throws DcosctlError REFUSED for a definition that Marathon would accept but that would break it
 */
export function predictMarathonRejections(
  appsToDeploy: readonly AppOrPod[],
  liveApps: readonly AppOrPod[],
  settings: MarathonSettings,
): readonly string[] {
  const liveById = new Map(liveApps.map(({ id, definition }) => [id, definition]))
  const deployIds = new Set(appsToDeploy.map(({ id }) => id))
  const rejections = [
    ...appsToDeploy.flatMap(({ kind, id, definition }) =>
      validateAndNormalizeDefinition(kind, toSubmittableDefinition(definition), { settings, before: liveById.get(id) })
        .objections.filter(objection => isRejectedByMarathon(objection) && (objection.since ?? 0) <= settings.minor)
        .map(issue => ({ ...issue, id })),
    ),
    ...findDefinitionConflicts([...liveApps.filter(({ id }) => !deployIds.has(id)), ...appsToDeploy]).filter(({ id }) =>
      deployIds.has(id),
    ),
  ]
  const harmfulIssue = rejections.find(({ kind }) => kind === 'breaks')
  if (harmfulIssue) throw refusedError(`${harmfulIssue.id}: ${harmfulIssue.message}`, harmfulIssue.suggestion)
  const planNotes = rejections.slice(0, maxRejectionsShown).map(({ id, message }) => `Expect ${id} to fail. ${message}`)
  return rejections.length > maxRejectionsShown
    ? [...planNotes, `Expect ${formatCount(rejections.length - maxRejectionsShown, 'more refusal')}.`]
    : planNotes
}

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
  const defaultRoleGroupIds = findGroupsGettingDefaultRole(desiredState, live)

  const mayChangeGroup = (id: string): boolean => {
    if (liveMap.has(id)) return mode !== 'merge' && isWithinGroup(id, scopeId)
    return appGroupIds.has(id) || isWithinGroup(id, scopeId)
  }
  const desiredIds = new Set([...appGroupIds, ...desiredGroupsById.keys()])
  const changes = [...desiredIds]
    .filter(mayChangeGroup)
    .toSorted()
    .map(id =>
      planOneGroup(live.settings, {
        id,
        desiredGroup: desiredGroupsById.get(id),
        liveGroup: liveMap.get(id),
        hasApps: appGroupIds.has(id),
        getsDefaultRole: defaultRoleGroupIds.has(id),
      }),
    )

  const isSurplus = (id: string): boolean => {
    if (mode !== 'mirror' || id === '/') return false
    return isWithinGroup(id, scopeId) && !desiredIds.has(id)
  }
  return {
    before: changes.map(({ before }) => before).filter(change => change !== undefined),
    after: changes.map(({ after }) => after).filter(change => change !== undefined),
    // Removing a group removes those below it, so only the topmost are listed.
    removed: [...liveMap.keys()].filter(id => isSurplus(id) && !isSurplus(getParentGroupId(id))),
  }
}

interface ComparedGroup {
  readonly id: string
  /** Undefined if only the ids of its apps name the group. */
  readonly desiredGroup: GroupSettings | undefined
  readonly liveGroup: GroupSettings | undefined
  readonly hasApps: boolean
  /** True if an app in the group newly gets Marathon's default role. */
  readonly getsDefaultRole: boolean
}

/** Returns the group's change before the apps are deployed, and the one afterwards. */
function planOneGroup(
  settings: MarathonSettings,
  { id, desiredGroup, liveGroup, hasApps, getsDefaultRole }: ComparedGroup,
): { readonly before: MarathonGroupChange | undefined; readonly after: MarathonGroupChange | undefined } {
  const hasRole = isTopLevelId(id) && supportsAppRoles(settings)
  const desired: GroupSettings = hasRole ? { ...desiredGroup, id } : { ...desiredGroup, id, enforceRole: undefined }
  const isNew = liveGroup === undefined
  const now = liveGroup ?? { id, dependencies: [], enforceRole: hasRole && settings.newGroupsEnforceRole }

  // Turn `enforceRole` off while the apps are deployed, if one needs another role: apps that predate the setting keep
  // their role, but can only be created with it while the setting is off.
  const mayChangeRole = hasRole && (isNew || desired.enforceRole !== undefined)
  const interimEnforceRole = mayChangeRole && getsDefaultRole ? false : (desired.enforceRole ?? now.enforceRole)
  const after = planFinalSettings(desired, { ...now, enforceRole: interimEnforceRole })

  // Marathon creates an app's groups by itself, so only an empty group must be created here.
  const mustCreate = isNew && !hasApps
  if (interimEnforceRole === now.enforceRole && !mustCreate) return { before: undefined, after }
  return { before: hasRole ? { id, isNew, enforceRole: interimEnforceRole === true } : { id, isNew }, after }
}

/** Dependencies are set last: combined with those of the old apps, they could form a cycle. */
function planFinalSettings(desired: GroupSettings, interim: GroupSettings): MarathonGroupChange | undefined {
  const changedSettingNames = diffGroupSettings(desired, interim)
  if (changedSettingNames.length === 0) return undefined

  let change: MarathonGroupChange = { id: desired.id, isNew: false }
  if (changedSettingNames.includes('enforceRole')) change = { ...change, enforceRole: true }
  if (changedSettingNames.includes('dependencies')) change = { ...change, dependencies: desired.dependencies ?? [] }
  return change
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

// Compares two sets of app definitions, without showing values that may be secret.

import { DcosctlError } from '../../base/errors.ts'
import { colourize } from '../../base/text/terminal.ts'
import { type AppOrPod, type AppsAndGroups, diffGroupSettings } from '../../clients/marathon/apps-in-groups.ts'
import { diffDefinitionFields, normalizeDefinition } from '../../clients/marathon/definition.ts'
import { getAncestorGroupIds } from '../../clients/marathon/ids.ts'
import { getServicePorts } from '../../clients/marathon/rules/networks.ts'
import { getAllowedRoles } from '../../clients/marathon/rules/roles.ts'
import {
  defaultMarathonSettings,
  type MarathonSettings,
  withEnforceRoleOfGroups,
} from '../../clients/marathon/rules/settings.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { isAppFilePath, loadAppsFromSource, readAppFiles } from './app-sources.ts'

/** The output of `apps diff --json`; scripts rely on the names. */
export interface AppsDiff {
  readonly added: readonly string[]
  readonly removed: readonly string[]
  readonly changed: readonly { readonly id: string; readonly fields: readonly string[] }[]
}

/**
 * Compares the apps of two sources. It only connects to the cluster if a side is not a file.
 * @throws DcosctlError
 */
export async function diffAppSources(
  oldSource: string,
  newSource: string,
  identity: string | undefined,
  inCluster: (work: (ctx: ClusterContext) => Promise<AppsDiff>) => Promise<AppsDiff>,
): Promise<AppsDiff> {
  if (isAppFilePath(oldSource) && isAppFilePath(newSource))
    return diffApps(await readAppFiles([oldSource]), await readAppFiles([newSource]))
  // Detect a mistyped path: no backup has such a name, and a cluster error would hide the typo.
  const typoPath = [oldSource, newSource].find(source => /\/|\.(json|ya?ml)$/.test(source) && !isAppFilePath(source))
  return inCluster(async ctx =>
    diffApps(await loadAppsFromSource(ctx, oldSource, identity), await loadAppsFromSource(ctx, newSource, identity)),
  ).catch((error: unknown) => {
    if (typoPath === undefined || !(error instanceof DcosctlError)) throw error
    throw new DcosctlError(error.code, {
      what: `There is no file or folder ${typoPath}.`,
      next: ['name a file, a folder, a backup, "latest" or "live"'],
    })
  })
}

type Side = AppsAndGroups & { readonly settings?: MarathonSettings }

/**
 * True if the definition may be a response from Marathon, which always includes these fields. Its role and service
 * ports may then be Marathon's choice.
 */
const mayBeApiResponse = ({ kind, definition }: AppOrPod): boolean =>
  (kind === 'app' ? ['backoffFactor', 'upgradeStrategy', 'requirePorts'] : ['executorResources']).every(
    fieldName => fieldName in definition,
  ) || definition.version !== undefined

/** Returns the fields in which `newApp` requests a service port that `oldApp` doesn't have. */
function findFieldsWithNewPorts(oldApp: AppOrPod, newApp: AppOrPod): readonly string[] {
  if (mayBeApiResponse(newApp)) return []
  const listServicePorts = ({ kind, definition }: AppOrPod) => getServicePorts(normalizeDefinition(kind, definition))
  const oldServicePorts = new Set([0, ...listServicePorts(oldApp).map(({ number }) => number)])
  return listServicePorts(newApp).flatMap(({ number, path }) => (oldServicePorts.has(number) ? [] : String(path[0])))
}

/** Fills in each app's default role. Group settings that `side` lacks are taken from the other side of the diff. */
function withResolvedRoles(side: Side, otherSide: Side): readonly AppOrPod[] {
  const liveConfig = side.settings ?? otherSide.settings
  const settings = withEnforceRoleOfGroups(liveConfig ?? defaultMarathonSettings, [...otherSide.groups, ...side.groups])
  const apiResponseAppIds = new Set(otherSide.apps.filter(mayBeApiResponse).map(({ id }) => id))
  return side.apps.map(app => {
    const isRoleKnown =
      liveConfig !== undefined ||
      !(apiResponseAppIds.has(app.id) || mayBeApiResponse(app)) ||
      settings.enforceRole.get(getAncestorGroupIds(app.id)[0] ?? '')
    const resolvedRole = app.definition.role ?? (isRoleKnown ? getAllowedRoles(app.id, settings)[0] : null)
    return { ...app, definition: { ...app.definition, role: resolvedRole } }
  })
}

function changedGroups(oldSide: Side, newSide: Side): AppsDiff['changed'] {
  const newGroups = new Map(newSide.groups.map(group => [group.id, group]))
  return oldSide.groups
    .map(oldGroup => ({ id: oldGroup.id, fields: diffGroupSettings(oldGroup, newGroups.get(oldGroup.id) ?? oldGroup) }))
    .filter(({ fields }) => fields.length > 0)
}

export function diffApps(oldSide: Side, newSide: Side): AppsDiff {
  const oldApps = withResolvedRoles(oldSide, newSide)
  const newApps = withResolvedRoles(newSide, oldSide)
  const marathonSettings = oldSide.settings ?? newSide.settings
  const oldAppById = byId(oldApps)
  const newAppById = byId(newApps)
  const changedApps = oldApps.flatMap(oldApp => {
    const { id, kind, definition } = oldApp
    const newApp = newAppById.get(id)
    if (!newApp) return []
    if (newApp.kind !== kind) return [{ id, fields: ['kind'] }]
    const changedFields = diffDefinitionFields(kind, newApp.definition, definition, marathonSettings)
    const allChangedFields = [...new Set([...changedFields, ...findFieldsWithNewPorts(oldApp, newApp)])].toSorted()
    return allChangedFields.length > 0 ? [{ id, fields: allChangedFields }] : []
  })
  return {
    added: newApps.filter(({ id }) => !oldAppById.has(id)).map(({ id }) => id),
    removed: oldApps.filter(({ id }) => !newAppById.has(id)).map(({ id }) => id),
    changed: [...changedGroups(oldSide, newSide), ...changedApps],
  }
}

const byId = (apps: readonly AppOrPod[]): ReadonlyMap<string, AppOrPod> => new Map(apps.map(app => [app.id, app]))

export const isAppsDiffEmpty = ({ added, removed, changed }: AppsDiff): boolean =>
  added.length + removed.length + changed.length === 0

export function formatAppsDiff(diff: AppsDiff, [oldName, newer]: readonly [string, string], inColour: boolean): string {
  if (isAppsDiffEmpty(diff)) return `The apps in ${oldName} and ${newer} are the same.`
  return [
    ...diff.removed.map(removedAppId => colourize.red(`- ${removedAppId}   only in ${oldName}`, inColour)),
    ...diff.added.map(addedAppId => colourize.green(`+ ${addedAppId}   only in ${newer}`, inColour)),
    ...diff.changed.map(({ id, fields }) => `~ ${id}   ${fields.join(', ')}`),
  ].join('\n')
}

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
import type { ConfigFlag } from '../../cluster/context/open-store.ts'
import { withCluster } from '../../cluster/open.ts'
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
  before: string,
  after: string,
  flags: ConfigFlag & { readonly identity?: string | undefined },
): Promise<AppsDiff> {
  if (isAppFilePath(before) && isAppFilePath(after))
    return diffApps(await readAppFiles([before]), await readAppFiles([after]))
  // Detect a mistyped path: no backup has such a name, and a cluster error would hide the typo.
  const missing = [before, after].find(name => /\/|\.(json|ya?ml)$/.test(name) && !isAppFilePath(name))
  return withCluster(flags, async ctx =>
    diffApps(
      await loadAppsFromSource(ctx, before, flags.identity),
      await loadAppsFromSource(ctx, after, flags.identity),
    ),
  ).catch((error: unknown) => {
    if (missing === undefined || !(error instanceof DcosctlError)) throw error
    throw new DcosctlError(error.code, {
      what: `There is no file or folder ${missing}.`,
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
    name => name in definition,
  ) || definition.version !== undefined

/** Returns the fields in which `after` requests a service port that `before` doesn't have. */
function findFieldsWithNewPorts(before: AppOrPod, after: AppOrPod): readonly string[] {
  if (mayBeApiResponse(after)) return []
  const portsOf = ({ kind, definition }: AppOrPod) => getServicePorts(normalizeDefinition(kind, definition))
  const known = new Set([0, ...portsOf(before).map(({ number }) => number)])
  return portsOf(after).flatMap(({ number, path }) => (known.has(number) ? [] : String(path[0])))
}

/** Fills in each app's default role. Group settings that `side` lacks are taken from the other side of the diff. */
function withResolvedRoles(side: Side, other: Side): readonly AppOrPod[] {
  const known = side.settings ?? other.settings
  const settings = withEnforceRoleOfGroups(known ?? defaultMarathonSettings, [...other.groups, ...side.groups])
  const answers = new Set(other.apps.filter(mayBeApiResponse).map(({ id }) => id))
  return side.apps.map(app => {
    const isKnown =
      known !== undefined ||
      !(answers.has(app.id) || mayBeApiResponse(app)) ||
      settings.enforceRole.get(getAncestorGroupIds(app.id)[0] ?? '')
    const role = app.definition.role ?? (isKnown ? getAllowedRoles(app.id, settings)[0] : null)
    return { ...app, definition: { ...app.definition, role } }
  })
}

function changedGroups(before: Side, after: Side): AppsDiff['changed'] {
  const others = new Map(after.groups.map(group => [group.id, group]))
  return before.groups
    .map(group => ({ id: group.id, fields: diffGroupSettings(group, others.get(group.id) ?? group) }))
    .filter(({ fields }) => fields.length > 0)
}

export function diffApps(one: Side, other: Side): AppsDiff {
  const before = withResolvedRoles(one, other)
  const after = withResolvedRoles(other, one)
  const settings = one.settings ?? other.settings
  const olds = byId(before)
  const news = byId(after)
  const changed = before.flatMap(old => {
    const { id, kind, definition } = old
    const current = news.get(id)
    if (!current) return []
    if (current.kind !== kind) return [{ id, fields: ['kind'] }]
    const differing = diffDefinitionFields(kind, current.definition, definition, settings)
    const fields = [...new Set([...differing, ...findFieldsWithNewPorts(old, current)])].toSorted()
    return fields.length > 0 ? [{ id, fields }] : []
  })
  return {
    added: after.filter(({ id }) => !olds.has(id)).map(({ id }) => id),
    removed: before.filter(({ id }) => !news.has(id)).map(({ id }) => id),
    changed: [...changedGroups(one, other), ...changed],
  }
}

const byId = (held: readonly AppOrPod[]): ReadonlyMap<string, AppOrPod> => new Map(held.map(app => [app.id, app]))

export const isAppsDiffEmpty = ({ added, removed, changed }: AppsDiff): boolean =>
  added.length + removed.length + changed.length === 0

export function formatAppsDiff(diff: AppsDiff, [before, after]: readonly [string, string], colours: boolean): string {
  if (isAppsDiffEmpty(diff)) return `The apps in ${before} and ${after} are the same.`
  return [
    ...diff.removed.map(id => colourize.red(`- ${id}   only in ${before}`, colours)),
    ...diff.added.map(id => colourize.green(`+ ${id}   only in ${after}`, colours)),
    ...diff.changed.map(({ id, fields }) => `~ ${id}   ${fields.join(', ')}`),
  ].join('\n')
}

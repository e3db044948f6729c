// Compares two sets of app definitions, without showing values that may be secret.

import { DcosctlError } from '../../base/errors.ts'
import { paint } from '../../base/text/terminal.ts'
import type { AppOrPod } from '../../clients/marathon/apps-in-groups.ts'
import { type AppsAndGroups, differingSettings } from '../../clients/marathon/apps-in-groups.ts'
import { asMarathonShows, differingFields } from '../../clients/marathon/definition.ts'
import { groupsAround } from '../../clients/marathon/ids.ts'
import { servicePortsIn } from '../../clients/marathon/rules/networks.ts'
import { possibleRoles } from '../../clients/marathon/rules/roles.ts'
import { dcosSettings, type MarathonSettings, withGroups } from '../../clients/marathon/rules/settings.ts'
import type { ConfigFlag } from '../../cluster/context/open-store.ts'
import { withWorld } from '../../cluster/open.ts'
import { appsFrom, isPathOfApps, readAppFiles } from './app-sources.ts'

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
export async function diffSources(
  before: string,
  after: string,
  flags: ConfigFlag & { readonly identity?: string | undefined },
): Promise<AppsDiff> {
  if (isPathOfApps(before) && isPathOfApps(after))
    return diffApps(await readAppFiles([before]), await readAppFiles([after]))
  // Detect a mistyped path: no backup has such a name, and a cluster error would hide the typo.
  const missing = [before, after].find(name => /\/|\.(json|ya?ml)$/.test(name) && !isPathOfApps(name))
  return withWorld(flags, async world =>
    diffApps(await appsFrom(world, before, flags.identity), await appsFrom(world, after, flags.identity)),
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
const mayBeAnswer = ({ kind, definition }: AppOrPod): boolean =>
  (kind === 'app' ? ['backoffFactor', 'upgradeStrategy', 'requirePorts'] : ['executorResources']).every(
    name => name in definition,
  ) || definition.version !== undefined

/** Returns the fields in which `after` requests a service port that `before` doesn't have. */
function withNewServicePorts(before: AppOrPod, after: AppOrPod): readonly string[] {
  if (mayBeAnswer(after)) return []
  const portsOf = ({ kind, definition }: AppOrPod) => servicePortsIn(asMarathonShows(kind, definition))
  const known = new Set([0, ...portsOf(before).map(({ number }) => number)])
  return portsOf(after).flatMap(({ number, path }) => (known.has(number) ? [] : String(path[0])))
}

/** Fills in each app's default role. Group settings that this side lacks are taken from the other side. */
function withRoles(side: Side, other: Side): readonly AppOrPod[] {
  const known = side.settings ?? other.settings
  const settings = withGroups(known ?? dcosSettings, [...other.groups, ...side.groups])
  const answers = new Set(other.apps.filter(mayBeAnswer).map(({ id }) => id))
  return side.apps.map(app => {
    const isKnown =
      known !== undefined ||
      !(answers.has(app.id) || mayBeAnswer(app)) ||
      settings.enforceRole.get(groupsAround(app.id)[0] ?? '')
    const role = app.definition.role ?? (isKnown ? possibleRoles(app.id, settings)[0] : null)
    return { ...app, definition: { ...app.definition, role } }
  })
}

function changedGroups(before: Side, after: Side): AppsDiff['changed'] {
  const others = new Map(after.groups.map(group => [group.id, group]))
  return before.groups
    .map(group => ({ id: group.id, fields: differingSettings(group, others.get(group.id) ?? group) }))
    .filter(({ fields }) => fields.length > 0)
}

export function diffApps(one: Side, other: Side): AppsDiff {
  const [before, after] = [withRoles(one, other), withRoles(other, one)]
  const settings = one.settings ?? other.settings
  const [olds, news] = [byId(before), byId(after)]
  const changed = before.flatMap(old => {
    const { id, kind, definition } = old
    const now = news.get(id)
    if (!now) return []
    if (now.kind !== kind) return [{ id, fields: ['kind'] }]
    const differing = differingFields(kind, now.definition, definition, settings)
    const fields = [...new Set([...differing, ...withNewServicePorts(old, now)])].toSorted()
    return fields.length > 0 ? [{ id, fields }] : []
  })
  return {
    added: after.filter(({ id }) => !olds.has(id)).map(({ id }) => id),
    removed: before.filter(({ id }) => !news.has(id)).map(({ id }) => id),
    changed: [...changedGroups(one, other), ...changed],
  }
}

const byId = (held: readonly AppOrPod[]): ReadonlyMap<string, AppOrPod> => new Map(held.map(each => [each.id, each]))

export const isSame = ({ added, removed, changed }: AppsDiff): boolean =>
  added.length + removed.length + changed.length === 0

export function appsDiffText(diff: AppsDiff, [before, after]: readonly [string, string], colours: boolean): string {
  if (isSame(diff)) return `The apps in ${before} and ${after} are the same.`
  return [
    ...diff.removed.map(id => paint.red(`- ${id}   only in ${before}`, colours)),
    ...diff.added.map(id => paint.green(`+ ${id}   only in ${after}`, colours)),
    ...diff.changed.map(({ id, fields }) => `~ ${id}   ${fields.join(', ')}`),
  ].join('\n')
}

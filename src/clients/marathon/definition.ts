// Compares definitions of apps and pods the way Marathon interprets them.
import { isObject } from '../../base/same-json.ts'
import { DefinitionValueWithPath } from './definition-node.ts'
import type { AppDefinition } from './groups.ts'
import { toAbsoluteAppId } from './ids.ts'
import { toCanonicalJson } from './rules/draft.ts'
import { getServicePorts } from './rules/networks.ts'
import { getAllowedRoles } from './rules/roles.ts'
import { defaultMarathonSettings, type MarathonSettings } from './rules/settings.ts'
import { isFieldWrittenByMarathon, isNullOrEmpty } from './rules/shape.ts'
import { type AppOrPodKind, fieldShapesByKind, validateAndNormalizeDefinition } from './rules/validate-and-normalize.ts'
import { hasPersistentVolumes } from './rules/volumes.ts'

/** Strips the fields that Marathon adds, and the old fields that a PUT would reject. */
export function toSubmittableDefinition(definition: AppDefinition): AppDefinition {
  const isLeftOut = (name: string): boolean => {
    // Marathon 1.4 returns `uris` and `ports` next to the fields that replace them.
    if (name === 'uris') return !isNullOrEmpty(definition.fetch)
    if (name === 'ports') return !isNullOrEmpty(definition.portDefinitions)
    if (name === 'residency') return !hasPersistentVolumes(new DefinitionValueWithPath(definition))
    const of = fieldShapesByKind.app[name]
    return of !== undefined && isFieldWrittenByMarathon(of)
  }
  const own = Object.entries(definition).filter(([name, value]) => value !== null && !isLeftOut(name))
  return { ...Object.fromEntries(own), id: toAbsoluteAppId(definition.id) }
}

/** Returns the definition as Marathon will eventually report it. Without `settings`, an omitted role stays unset. */
export function normalizeDefinition(
  kind: AppOrPodKind,
  definition: AppDefinition,
  settings?: MarathonSettings,
): AppDefinition {
  const { shown } = validateAndNormalizeDefinition(kind, definition, {
    settings: settings ?? defaultMarathonSettings,
    lasting: true,
  })
  if (!settings && !definition.role) delete shown.role
  return { ...shown, id: toAbsoluteAppId(definition.id) }
}

/**
 * The label from which Marathon-LB learns which of two versions is newer. Only deployments write it, so comparisons
 * ignore it (mesosphere/marathon-lb Longhelp.md).
 */
export const haproxyDeploymentStartedAtLabel = 'HAPROXY_DEPLOYMENT_STARTED_AT'

export function withoutHaproxyStartedAtLabel(definition: AppDefinition): AppDefinition {
  if (!isObject(definition.labels)) return definition
  const { [haproxyDeploymentStartedAtLabel]: _, ...labels } = definition.labels
  return { ...definition, labels }
}

/**
 * Returns the names of the fields that Marathon would change. Values are not returned, because env may hold secrets.
 * Without `settings`, an omitted role equals any other.
 */
export function diffDefinitionFields(
  kind: AppOrPodKind,
  one: AppDefinition,
  other: AppDefinition,
  settings?: MarathonSettings,
): readonly string[] {
  const a = normalizeDefinition(kind, withoutHaproxyStartedAtLabel(one), settings)
  const b = normalizeDefinition(kind, withoutHaproxyStartedAtLabel(other), settings)
  keepServicePorts(a, b, settings ?? defaultMarathonSettings)
  keepServicePorts(b, a, settings ?? defaultMarathonSettings)
  const isOpen = (name: string) => name === 'id' || (name === 'role' && !(a.role && b.role))
  return Object.keys({ ...a, ...b })
    .filter(name => !isOpen(name) && a[name] !== b[name] && toCanonicalJson(a[name]) !== toCanonicalJson(b[name]))
    .toSorted()
}

/**
 * Replaces service port 0 as Marathon does: it first reuses ports in its range that the app had before
 * (AssignDynamicServiceLogic).
 */
function keepServicePorts(
  app: AppDefinition,
  before: AppDefinition,
  { servicePorts: [from, below] }: MarathonSettings,
): void {
  const own = getServicePorts(app)
  const asked = new Set(own.map(({ number }) => number))
  const free = getServicePorts(before).flatMap(({ number = 0 }) =>
    number >= from && number < below && !asked.has(number) ? number : [],
  )
  for (const { path } of own.filter(({ number }) => number === 0))
    Reflect.set(
      Object(new DefinitionValueWithPath(app).at(...path.slice(0, -1)).value),
      path.at(-1) ?? '',
      free.shift() ?? 0,
    )
}

export function getInstanceCount(kind: AppOrPodKind, definition: AppDefinition): number {
  if (kind === 'app') return typeof definition.instances === 'number' ? definition.instances : 1
  const { scaling } = definition
  return isObject(scaling) && typeof scaling.instances === 'number' ? scaling.instances : 1
}

/** Returns what an operator must provide before the app can run. */
export function listAppPrerequisites(
  definition: AppDefinition,
  settings: MarathonSettings,
  isNew: boolean,
): readonly string[] {
  const top = new DefinitionValueWithPath(definition)
  const needs: string[] = []
  const sources = top.at('secrets').fields.flatMap(([, secret]) => secret.at('source').text ?? [])
  if (sources.length > 0) needs.push(`the secret ${sources.join(', ')} in the secret store`)
  if (isNew && hasPersistentVolumes(top))
    needs.push('its persistent volumes, whose data is in no backup: it starts with empty ones')
  const accepted = top.at('acceptedResourceRoles').items.flatMap(({ text }) => text ?? [])
  const { text: role = '*' } = top.at('role')
  const roles = new Set([...accepted, ...(getAllowedRoles(definition.id, settings).includes(role) ? [] : [role])])
  const foreign = [...roles].filter(one => one !== '*' && one !== settings.role)
  if (foreign.length > 0) needs.push(`resources of the role ${foreign.join(', ')}`)
  return needs
}

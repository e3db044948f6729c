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
  const isLeftOut = (fieldName: string): boolean => {
    // Marathon 1.4 returns `uris` and `ports` next to the fields that replace them.
    if (fieldName === 'uris') return !isNullOrEmpty(definition.fetch)
    if (fieldName === 'ports') return !isNullOrEmpty(definition.portDefinitions)
    if (fieldName === 'residency') return !hasPersistentVolumes(new DefinitionValueWithPath(definition))
    const fieldShape = fieldShapesByKind.app[fieldName]
    return fieldShape !== undefined && isFieldWrittenByMarathon(fieldShape)
  }
  const keptEntries = Object.entries(definition).filter(([fieldName, value]) => value !== null && !isLeftOut(fieldName))
  return { ...Object.fromEntries(keptEntries), id: toAbsoluteAppId(definition.id) }
}

/** Returns the definition as Marathon will eventually report it. Without `settings`, an omitted role stays unset. */
export function normalizeDefinition(
  kind: AppOrPodKind,
  definition: AppDefinition,
  settings?: MarathonSettings,
): AppDefinition {
  const { definition: normalizedDefinition } = validateAndNormalizeDefinition(kind, definition, {
    settings: settings ?? defaultMarathonSettings,
    asAfterRestart: true,
  })
  if (!settings && !definition.role) delete normalizedDefinition.role
  return { ...normalizedDefinition, id: toAbsoluteAppId(definition.id) }
}

/**
 * The label from which Marathon-LB learns which of two versions is newer. Only deployments write it, so comparisons
 * ignore it (mesosphere/marathon-lb Longhelp.md).
 */
export const haproxyDeploymentStartedAtLabel = 'HAPROXY_DEPLOYMENT_STARTED_AT'

export function withoutHaproxyStartedAtLabel(definition: AppDefinition): AppDefinition {
  if (!isObject(definition.labels)) return definition
  const { [haproxyDeploymentStartedAtLabel]: _, ...otherLabels } = definition.labels
  return { ...definition, labels: otherLabels }
}

/**
 * Returns the names of the fields that Marathon would change. Values are not returned, because env may hold secrets.
 * Without `settings`, an omitted role equals any other.
 */
export function diffDefinitionFields(
  kind: AppOrPodKind,
  definition: AppDefinition,
  otherDefinition: AppDefinition,
  settings?: MarathonSettings,
): readonly string[] {
  const a = normalizeDefinition(kind, withoutHaproxyStartedAtLabel(definition), settings)
  const b = normalizeDefinition(kind, withoutHaproxyStartedAtLabel(otherDefinition), settings)
  keepServicePorts(a, b, settings ?? defaultMarathonSettings)
  keepServicePorts(b, a, settings ?? defaultMarathonSettings)
  const isIgnored = (fieldName: string) => fieldName === 'id' || (fieldName === 'role' && !(a.role && b.role))
  return Object.keys({ ...a, ...b })
    .filter(name => !isIgnored(name) && a[name] !== b[name] && toCanonicalJson(a[name]) !== toCanonicalJson(b[name]))
    .toSorted()
}

/**
 * Replaces service port 0 as Marathon does: it first reuses ports in its range that the app had before
 * (AssignDynamicServiceLogic).
 */
function keepServicePorts(
  app: AppDefinition,
  oldApp: AppDefinition,
  { servicePortRange: [rangeStart, rangeEnd] }: MarathonSettings,
): void {
  const appServicePorts = getServicePorts(app)
  const requestedPorts = new Set(appServicePorts.map(({ number }) => number))
  const reusablePorts = getServicePorts(oldApp).flatMap(({ number = 0 }) =>
    number >= rangeStart && number < rangeEnd && !requestedPorts.has(number) ? number : [],
  )
  for (const { path } of appServicePorts.filter(({ number }) => number === 0))
    Reflect.set(
      Object(new DefinitionValueWithPath(app).at(...path.slice(0, -1)).value),
      path.at(-1) ?? '',
      reusablePorts.shift() ?? 0,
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
  const definitionRoot = new DefinitionValueWithPath(definition)
  const prerequisites: string[] = []
  const secretPaths = definitionRoot.at('secrets').fields.flatMap(([, secret]) => secret.at('source').text ?? [])
  if (secretPaths.length > 0) prerequisites.push(`the secret ${secretPaths.join(', ')} in the secret store`)
  if (isNew && hasPersistentVolumes(definitionRoot))
    prerequisites.push('its persistent volumes, whose data is in no backup: it starts with empty ones')
  const acceptedRoles = definitionRoot.at('acceptedResourceRoles').items.flatMap(({ text }) => text ?? [])
  const { text: role = '*' } = definitionRoot.at('role')
  const roles = new Set([...acceptedRoles, ...(getAllowedRoles(definition.id, settings).includes(role) ? [] : [role])])
  const nonMarathonRoles = [...roles].filter(neededRole => neededRole !== '*' && neededRole !== settings.role)
  if (nonMarathonRoles.length > 0) prerequisites.push(`resources of the role ${nonMarathonRoles.join(', ')}`)
  return prerequisites
}

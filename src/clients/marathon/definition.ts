// Compares definitions of apps and pods the way Marathon interprets them.
import { isObject } from '../../base/same-json.ts'
import { withoutHaproxyStartedAtLabel } from './blue-green-labels.ts'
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
  const isDropped = (fieldName: string): boolean => {
    // Marathon 1.4 returns `uris` and `ports` next to the fields that replace them.
    if (fieldName === 'uris') return !isNullOrEmpty(definition.fetch)
    if (fieldName === 'ports') return !isNullOrEmpty(definition.portDefinitions)
    if (fieldName === 'residency') return !hasPersistentVolumes(new DefinitionValueWithPath(definition))
    const fieldShape = fieldShapesByKind.app[fieldName]
    return fieldShape !== undefined && isFieldWrittenByMarathon(fieldShape)
  }
  const keptEntries = Object.entries(definition).filter(([fieldName, value]) => value !== null && !isDropped(fieldName))
  return { ...Object.fromEntries(keptEntries), id: toAbsoluteAppId(definition.id) }
}

/** Returns the definition as Marathon will eventually report it. Without settings, an omitted role stays unset. */
export function normalizeDefinition(
  appOrPodKind: AppOrPodKind,
  definition: AppDefinition,
  marathonSettings?: MarathonSettings,
): AppDefinition {
  const { definition: normalizedDefinition } = validateAndNormalizeDefinition(appOrPodKind, definition, {
    settings: marathonSettings ?? defaultMarathonSettings,
    asAfterRestart: true,
  })
  if (!marathonSettings && !definition.role) delete normalizedDefinition.role
  return { ...normalizedDefinition, id: toAbsoluteAppId(definition.id) }
}

/**
 * Returns the names of the fields that Marathon would change. Values are not returned, because env may hold secrets.
 * Without `marathonSettings`, an omitted role equals any other.
 */
export function diffDefinitionFields(
  appOrPodKind: AppOrPodKind,
  definition: AppDefinition,
  otherDefinition: AppDefinition,
  marathonSettings?: MarathonSettings,
): readonly string[] {
  const a = normalizeDefinition(appOrPodKind, withoutHaproxyStartedAtLabel(definition), marathonSettings)
  const b = normalizeDefinition(appOrPodKind, withoutHaproxyStartedAtLabel(otherDefinition), marathonSettings)
  keepServicePorts(a, b, marathonSettings ?? defaultMarathonSettings)
  keepServicePorts(b, a, marathonSettings ?? defaultMarathonSettings)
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
  definitionToFill: AppDefinition,
  previousDefinition: AppDefinition,
  { servicePortRange: [servicePortRangeStart, servicePortRangeEnd] }: MarathonSettings,
): void {
  const servicePortFields = getServicePorts(definitionToFill)
  const requestedPortNumbers = new Set(servicePortFields.map(({ number }) => number))
  const reusableOldPorts = getServicePorts(previousDefinition).flatMap(({ number = 0 }) =>
    number >= servicePortRangeStart && number < servicePortRangeEnd && !requestedPortNumbers.has(number) ? number : [],
  )
  for (const { path } of servicePortFields.filter(({ number }) => number === 0))
    Reflect.set(
      Object(new DefinitionValueWithPath(definitionToFill).at(...path.slice(0, -1)).value),
      path.at(-1) ?? '',
      reusableOldPorts.shift() ?? 0,
    )
}

export function getInstanceCount(appOrPodKind: AppOrPodKind, definition: AppDefinition): number {
  if (appOrPodKind === 'app') return typeof definition.instances === 'number' ? definition.instances : 1
  const { scaling } = definition
  return isObject(scaling) && typeof scaling.instances === 'number' ? scaling.instances : 1
}

/** True if Marathon would only scale the app or pod to get from one definition to the other. */
export function differsOnlyInCount(
  kind: AppOrPodKind,
  definition: AppDefinition,
  otherDefinition: AppDefinition,
  settings?: MarathonSettings,
): boolean {
  if (getInstanceCount(kind, definition) === getInstanceCount(kind, otherDefinition)) return false
  const fields = diffDefinitionFields(kind, definition, otherDefinition, settings)
  return fields.every(field => field === 'instances' || field === 'scaling')
}

/** Returns what an operator must provide before the app can run. */
export function listAppPrerequisites(
  definition: AppDefinition,
  settings: MarathonSettings,
  isNewApp: boolean,
): readonly string[] {
  const definitionRoot = new DefinitionValueWithPath(definition)
  const prerequisiteTexts: string[] = []
  const secretPaths = definitionRoot.at('secrets').fields.flatMap(([, secret]) => secret.at('source').text ?? [])
  if (secretPaths.length > 0) prerequisiteTexts.push(`the secret ${secretPaths.join(', ')} in the secret store`)
  if (isNewApp && hasPersistentVolumes(definitionRoot))
    prerequisiteTexts.push('its persistent volumes, whose data is in no backup: it starts with empty ones')
  const acceptedRoles = definitionRoot.at('acceptedResourceRoles').items.flatMap(({ text }) => text ?? [])
  const { text: role = '*' } = definitionRoot.at('role')
  const roles = new Set([...acceptedRoles, ...(getAllowedRoles(definition.id, settings).includes(role) ? [] : [role])])
  const nonMarathonRoles = [...roles].filter(neededRole => neededRole !== '*' && neededRole !== settings.role)
  if (nonMarathonRoles.length > 0) prerequisiteTexts.push(`resources of the role ${nonMarathonRoles.join(', ')}`)
  return prerequisiteTexts
}

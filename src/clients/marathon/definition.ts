// Compares definitions of apps and pods the way Marathon interprets them.
import { isObject } from '../../base/same-json.ts'
import type { Definition } from './groups.ts'
import { absolute } from './ids.ts'
import { LocatedValue } from './located-value.ts'
import { canonicalText } from './rules/draft.ts'
import { interpret, type Kind, shapesOf } from './rules/interpret.ts'
import { servicePortsIn } from './rules/networks.ts'
import { possibleRoles } from './rules/roles.ts'
import { dcosSettings, type MarathonSettings } from './rules/settings.ts'
import { hasNothing, isStatus } from './rules/shape.ts'
import { isResident } from './rules/volumes.ts'

/** Strips the fields that Marathon adds, and the old fields that a PUT would reject. */
export function definitionOf(definition: Definition): Definition {
  const isLeftOut = (name: string): boolean => {
    // Marathon 1.4 returns `uris` and `ports` next to the fields that replace them.
    if (name === 'uris') return !hasNothing(definition.fetch)
    if (name === 'ports') return !hasNothing(definition.portDefinitions)
    if (name === 'residency') return !isResident(new LocatedValue(definition))
    const of = shapesOf.app[name]
    return of !== undefined && isStatus(of)
  }
  const own = Object.entries(definition).filter(([name, value]) => value !== null && !isLeftOut(name))
  return { ...Object.fromEntries(own), id: absolute(definition.id) }
}

/** Returns the definition as Marathon will eventually report it. Without `settings`, an omitted role stays unset. */
export function asMarathonShows(kind: Kind, definition: Definition, settings?: MarathonSettings): Definition {
  const { shown } = interpret(kind, definition, { settings: settings ?? dcosSettings, lasting: true })
  if (!settings && !definition.role) delete shown.role
  return { ...shown, id: absolute(definition.id) }
}

/**
 * The label from which Marathon-LB learns which of two versions is newer. Only deployments write it, so comparisons
 * ignore it (mesosphere/marathon-lb Longhelp.md).
 */
export const startedAtLabel = 'HAPROXY_DEPLOYMENT_STARTED_AT'

export function withoutStartLabel(definition: Definition): Definition {
  if (!isObject(definition.labels)) return definition
  const { [startedAtLabel]: _, ...labels } = definition.labels
  return { ...definition, labels }
}

/**
 * Returns the names of the fields that Marathon would change. Values are not returned, because env may hold secrets.
 * Without `settings`, an omitted role equals any other.
 */
export function differingFields(
  kind: Kind,
  one: Definition,
  other: Definition,
  settings?: MarathonSettings,
): readonly string[] {
  const [a, b] = [
    asMarathonShows(kind, withoutStartLabel(one), settings),
    asMarathonShows(kind, withoutStartLabel(other), settings),
  ]
  keepServicePorts(a, b, settings ?? dcosSettings)
  keepServicePorts(b, a, settings ?? dcosSettings)
  const isOpen = (name: string) => name === 'id' || (name === 'role' && !(a.role && b.role))
  return Object.keys({ ...a, ...b })
    .filter(name => !isOpen(name) && a[name] !== b[name] && canonicalText(a[name]) !== canonicalText(b[name]))
    .toSorted()
}

/**
 * Replaces service port 0 as Marathon does: it first reuses ports in its range that the app had before
 * (AssignDynamicServiceLogic).
 */
function keepServicePorts(
  app: Definition,
  before: Definition,
  { servicePorts: [from, below] }: MarathonSettings,
): void {
  const own = servicePortsIn(app)
  const asked = new Set(own.map(({ number }) => number))
  const free = servicePortsIn(before).flatMap(({ number = 0 }) =>
    number >= from && number < below && !asked.has(number) ? number : [],
  )
  for (const { path } of own.filter(({ number }) => number === 0))
    Reflect.set(Object(new LocatedValue(app).at(...path.slice(0, -1)).value), path.at(-1) ?? '', free.shift() ?? 0)
}

export function instancesOf(kind: Kind, definition: Definition): number {
  if (kind === 'app') return typeof definition.instances === 'number' ? definition.instances : 1
  const { scaling } = definition
  return isObject(scaling) && typeof scaling.instances === 'number' ? scaling.instances : 1
}

/** Returns what an operator must provide before the app can run. */
export function needsOf(definition: Definition, settings: MarathonSettings, isNew: boolean): readonly string[] {
  const top = new LocatedValue(definition)
  const needs: string[] = []
  const sources = top.at('secrets').fields.flatMap(([, secret]) => secret.at('source').text ?? [])
  if (sources.length > 0) needs.push(`the secret ${sources.join(', ')} in the secret store`)
  if (isNew && isResident(top))
    needs.push('its persistent volumes, whose data is in no backup: it starts with empty ones')
  const accepted = top.at('acceptedResourceRoles').items.flatMap(({ text }) => text ?? [])
  const { text: role = '*' } = top.at('role')
  const roles = new Set([...accepted, ...(possibleRoles(definition.id, settings).includes(role) ? [] : [role])])
  const foreign = [...roles].filter(one => one !== '*' && one !== settings.role)
  if (foreign.length > 0) needs.push(`resources of the role ${foreign.join(', ')}`)
  return needs
}

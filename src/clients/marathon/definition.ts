// Compares definitions of apps and pods by what Marathon makes of them.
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

/** What to send to Marathon: without what it adds, and without old fields that a PUT would refuse. */
export function definitionOf(definition: Definition): Definition {
  const isLeftOut = (name: string): boolean => {
    // Marathon 1.4 shows these two beside their new forms.
    if (name === 'uris') return !hasNothing(definition.fetch)
    if (name === 'ports') return !hasNothing(definition.portDefinitions)
    if (name === 'residency') return !isResident(new LocatedValue(definition))
    const of = shapesOf.app[name]
    return of !== undefined && isStatus(of)
  }
  const own = Object.entries(definition).filter(([name, value]) => value !== null && !isLeftOut(name))
  return { ...Object.fromEntries(own), id: absolute(definition.id) }
}

/** What Marathon shows for it in the long run. Without settings, a role that it leaves out stays open. */
export function asMarathonShows(kind: Kind, definition: Definition, settings?: MarathonSettings): Definition {
  const { shown } = interpret(kind, definition, { settings: settings ?? dcosSettings, lasting: true })
  if (!settings && !definition.role) delete shown.role
  return { ...shown, id: absolute(definition.id) }
}

/**
 * Marathon-LB reads from it which of two versions is newer. Only deployments write it, so it is no
 * part of what people compare (mesosphere/marathon-lb Longhelp.md).
 */
export const startedAtLabel = 'HAPROXY_DEPLOYMENT_STARTED_AT'

export function withoutStartLabel(definition: Definition): Definition {
  if (!isObject(definition.labels)) return definition
  const { [startedAtLabel]: _, ...labels } = definition.labels
  return { ...definition, labels }
}

/**
 * Empty if Marathon would change nothing. Returns only names: env may hold secrets.
 * Without settings, a role that is left out equals any other.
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

/** In place of 0, Marathon first takes ports of its range that the app had (AssignDynamicServiceLogic). */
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

/** What an operator has to provide before it can run. */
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

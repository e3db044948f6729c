// Builds the definitions for two versions of an app that Marathon-LB serves side by side.

import { isObject, type Json } from '../../../base/same-json.ts'
import { asMarathonShows, startedAtLabel } from '../../../clients/marathon/definition.ts'
import type { Definition } from '../../../clients/marathon/groups.ts'
import { servicePortsIn } from '../../../clients/marathon/rules/networks.ts'

/** The label on the temporary new-version app. Its value is the version of the old app that it replaces. */
export const replacesLabel = 'DCOSCTL_REPLACES'

export function labelOf({ labels }: Definition, name: string): string | undefined {
  const value = isObject(labels) ? labels[name] : undefined
  return typeof value === 'string' ? value : undefined
}

/**
 * Labels `wanted` as started after `older`. Marathon-LB treats the earlier of two apps in a group as the old one: it
 * uses that app's ports and labels, and drains as many of its tasks as the other app has healthy ones
 * (mesosphere/marathon-lb `get_apps`).
 */
export function startedAfter(wanted: Definition, older: Definition | undefined, now: Date): Definition {
  // The label has no time zone; otherwise Marathon-LB can't compare it with a missing date.
  const before = Date.parse(`${(older && labelOf(older, startedAtLabel)) ?? ''}Z`)
  const date = new Date(Math.max(now.getTime(), Number.isNaN(before) ? 0 : before + 1000))
  return withLabels(wanted, { [startedAtLabel]: date.toISOString().slice(0, -1) })
}

export interface Beside {
  readonly id: string
  readonly instances: number
  /** The version of the currently running app. */
  readonly was: string
}

/**
 * Turns the new version (normalized as Marathon shows it) into a separate app. It gets its own service ports, but is
 * served on those of the running app.
 */
export function besideDefinition(wanted: Definition, living: Definition, { id, instances, was }: Beside): Definition {
  const { portDefinitions, container, ...rest } = wanted
  const served = servicePortsIn(asMarathonShows('app', living)).map(({ number: port }, index) => [
    `HAPROXY_${index}_PORT`,
    String(port),
  ])
  const labels = { ...Object.fromEntries(served), ...(isObject(rest.labels) ? rest.labels : {}), [replacesLabel]: was }
  return {
    ...rest,
    id,
    instances,
    labels,
    ...(Array.isArray(portDefinitions) ? { portDefinitions: portDefinitions.map(each => withPort(each, 'port')) } : {}),
    ...(container === undefined ? {} : { container: withFreePorts(container) }),
  }
}

const withFreePorts = (container: Json): Json =>
  isObject(container) && Array.isArray(container.portMappings)
    ? { ...container, portMappings: container.portMappings.map(each => withPort(each, 'servicePort')) }
    : container

/** Sets the port to 0, which lets Marathon choose one. */
const withPort = (definition: Json, field: 'port' | 'servicePort'): Json =>
  isObject(definition) ? { ...definition, [field]: 0 } : definition

const withLabels = (definition: Definition, labels: Readonly<Record<string, string>>): Definition => ({
  ...definition,
  labels: { ...(isObject(definition.labels) ? definition.labels : {}), ...labels },
})

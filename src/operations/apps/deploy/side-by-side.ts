// The definitions of two versions of an app that Marathon-LB serves side by side. Pure.

import { isObject, type Json } from '../../../base/same-json.ts'
import { asMarathonShows, startedAtLabel } from '../../../clients/marathon/definition.ts'
import type { Definition } from '../../../clients/marathon/groups.ts'
import { servicePortsIn } from '../../../clients/marathon/rules/networks.ts'

/** On the new version while it runs beside the old one: the version of the old one. */
export const replacesLabel = 'DCOSCTL_REPLACES'

export function labelOf({ labels }: Definition, name: string): string | undefined {
  const value = isObject(labels) ? labels[name] : undefined
  return typeof value === 'string' ? value : undefined
}

/**
 * Of two apps in a group, Marathon-LB takes the one that was started first for the old one: it uses
 * its ports and labels, and takes as many of its tasks out of service as the other has healthy ones
 * (mesosphere/marathon-lb `get_apps`).
 */
export function startedAfter(wanted: Definition, older: Definition | undefined, now: Date): Definition {
  // Without a time zone, or Marathon-LB can't compare it with a missing date.
  const before = Date.parse(`${(older && labelOf(older, startedAtLabel)) ?? ''}Z`)
  const date = new Date(Math.max(now.getTime(), Number.isNaN(before) ? 0 : before + 1000))
  return withLabels(wanted, { [startedAtLabel]: date.toISOString().slice(0, -1) })
}

export interface Beside {
  readonly id: string
  readonly instances: number
  /** The version of the app that runs. */
  readonly was: string
}

/** The new version, as Marathon would show it, as an app of its own. It gets service ports of its own, and is served on those of the app that runs. */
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

/** 0 lets Marathon choose. */
const withPort = (definition: Json, field: 'port' | 'servicePort'): Json =>
  isObject(definition) ? { ...definition, [field]: 0 } : definition

const withLabels = (definition: Definition, labels: Readonly<Record<string, string>>): Definition => ({
  ...definition,
  labels: { ...(isObject(definition.labels) ? definition.labels : {}), ...labels },
})

// Builds the definitions for two versions of an app that Marathon-LB serves side by side.

import { isObject, type Json } from '../../../base/same-json.ts'
import { haproxyDeploymentStartedAtLabel, normalizeDefinition } from '../../../clients/marathon/definition.ts'
import type { AppDefinition } from '../../../clients/marathon/groups.ts'
import { getServicePorts } from '../../../clients/marathon/rules/networks.ts'

/** The label on the temporary new-version app. Its value is the version of the old app that it replaces. */
export const blueGreenReplacedVersionLabel = 'DCOSCTL_REPLACES'

export function getAppLabel({ labels }: AppDefinition, name: string): string | undefined {
  const value = isObject(labels) ? labels[name] : undefined
  return typeof value === 'string' ? value : undefined
}

/**
 * Labels `wanted` as started after `older`. Marathon-LB treats the earlier of two apps in a group as the old one: it
 * uses that app's ports and labels, and drains as many of its tasks as the other app has healthy ones
 * (mesosphere/marathon-lb `get_apps`).
 */
export function labelAsNewerForMarathonLb(
  wanted: AppDefinition,
  older: AppDefinition | undefined,
  now: Date,
): AppDefinition {
  // Read the start time label as UTC. It is written without a time zone, because otherwise Marathon-LB can't compare it
  // with a missing date.
  const before = Date.parse(`${(older && getAppLabel(older, haproxyDeploymentStartedAtLabel)) ?? ''}Z`)
  const date = new Date(Math.max(now.getTime(), Number.isNaN(before) ? 0 : before + 1000))
  const labels = isObject(wanted.labels) ? wanted.labels : {}
  return { ...wanted, labels: { ...labels, [haproxyDeploymentStartedAtLabel]: date.toISOString().slice(0, -1) } }
}

export interface TemporaryBlueGreenApp {
  readonly id: string
  readonly instances: number
  /** The version of the currently running app. */
  readonly was: string
}

/**
 * Turns the new version (normalized as Marathon shows it) into a separate app. It gets its own service ports, but is
 * served on those of the running app.
 */
export function buildTemporaryBlueGreenDefinition(
  wanted: AppDefinition,
  running: AppDefinition,
  { id, instances, was }: TemporaryBlueGreenApp,
): AppDefinition {
  const { portDefinitions, container, ...rest } = wanted
  const served = getServicePorts(normalizeDefinition('app', running)).map(({ number: port }, index) => [
    `HAPROXY_${index}_PORT`,
    String(port),
  ])
  const labels = {
    ...Object.fromEntries(served),
    ...(isObject(rest.labels) ? rest.labels : {}),
    [blueGreenReplacedVersionLabel]: was,
  }
  return {
    ...rest,
    id,
    instances,
    labels,
    ...(Array.isArray(portDefinitions)
      ? { portDefinitions: portDefinitions.map(each => withAutoPort(each, 'port')) }
      : {}),
    ...(container === undefined ? {} : { container: withFreePorts(container) }),
  }
}

const withFreePorts = (container: Json): Json =>
  isObject(container) && Array.isArray(container.portMappings)
    ? { ...container, portMappings: container.portMappings.map(each => withAutoPort(each, 'servicePort')) }
    : container

/** Sets the port to 0, which lets Marathon choose one. */
const withAutoPort = (definition: Json, field: 'port' | 'servicePort'): Json =>
  isObject(definition) ? { ...definition, [field]: 0 } : definition

// Checks whether Marathon-LB can serve two versions of an app side by side, and builds their definitions.

import { isObject, type Json } from '../../../base/same-json.ts'
import type { AppOrPod } from '../../../clients/marathon/apps-in-groups.ts'
import {
  getInstanceCount,
  haproxyDeploymentStartedAtLabel,
  normalizeDefinition,
} from '../../../clients/marathon/definition.ts'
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

const groupLabel = 'HAPROXY_DEPLOYMENT_GROUP'

/** Returns why two versions can't run side by side, or undefined if they can. `all` lists every running app and pod. */
export function findBlueGreenObstacle(
  wanted: AppOrPod,
  living: AppOrPod,
  all: readonly AppOrPod[],
): string | undefined {
  const desired = normalizeDefinition('app', wanted.definition)
  const current = normalizeDefinition('app', living.definition)
  const { labels, healthChecks, requirePorts, portDefinitions, container, residency, networks } = desired
  const group = getAppLabel(current, groupLabel)
  const other = all.find(({ id, definition }) => id !== living.id && getAppLabel(definition, groupLabel) === group)
  const mapped = isObject(container) ? asObjectList(container.portMappings) : []
  const before = getInstanceCount('app', current)
  const after = getInstanceCount('app', desired)
  if (wanted.kind === 'pod') return 'Marathon-LB does not serve pods'
  if (![desired, current].every(isServed)) return 'Marathon-LB does not serve it: it has no label HAPROXY_GROUP'
  if (group === undefined || getAppLabel(desired, groupLabel) !== group)
    return `the version that runs and the file need the same label ${groupLabel}. Add it to the file, and deploy that once with --strategy rolling`
  if (other) return `${other.id} has the same ${groupLabel}`
  if (isObject(labels) && labels.HAPROXY_DEPLOYMENT_NEW_INSTANCES !== undefined)
    return 'its label HAPROXY_DEPLOYMENT_NEW_INSTANCES belongs to zdd.py. Remove it from the file'
  if (isObject(labels) && labels.MARATHON_SINGLE_INSTANCE_APP === 'true')
    return 'its label MARATHON_SINGLE_INSTANCE_APP forbids a second instance'
  if (asObjectList(healthChecks).length === 0)
    return "without a health check, dcosctl can't tell when the new version is ready"
  if (isObject(residency)) return 'its persistent volumes stay with the old version'
  if (asObjectList(networks).some(({ mode }) => mode === 'container'))
    return "its instances have their own IP addresses, so dcosctl can't find them in Marathon-LB"
  if (mapped.some(({ hostPort }) => isFixed(hostPort)) || (requirePorts === true && hasFixedPort(portDefinitions)))
    return "it uses a fixed port on the agent, so the new version can't run beside the old one"
  if (after < before) return `the file has fewer instances (${after}) than run now (${before}). Scale it first`
  return undefined
}

/** True if the app has the label `HAPROXY_GROUP`, or a per-port one such as `HAPROXY_0_GROUP`. */
const isServed = ({ labels }: AppDefinition): boolean =>
  isObject(labels) && Object.keys(labels).some(name => /^HAPROXY_(\d+_)?GROUP$/.test(name))

const asObjectList = (list: unknown): readonly Readonly<Record<string, unknown>>[] =>
  Array.isArray(list) ? list.filter(isObject) : []

const isFixed = (port: unknown): boolean => typeof port === 'number' && port !== 0

const hasFixedPort = (definitions: Json | undefined): boolean =>
  asObjectList(definitions).some(({ port }) => isFixed(port))

/** Returns the ids of Marathon-LB apps, recognized by their package label or their image. */
export const findMarathonLbApps = (all: readonly AppOrPod[]): readonly string[] =>
  all.filter(({ kind, definition }) => kind === 'app' && isBalancer(definition)).map(({ id }) => id)

function isBalancer(definition: AppDefinition): boolean {
  if (getAppLabel(definition, 'DCOS_PACKAGE_NAME') === 'marathon-lb') return true
  const { container } = definition
  const docker = isObject(container) && isObject(container.docker) ? container.docker : {}
  return typeof docker.image === 'string' && /(^|\/)marathon-lb(:|@|$)/.test(docker.image)
}

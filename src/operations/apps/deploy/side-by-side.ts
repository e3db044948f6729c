// Checks whether Marathon-LB can serve two versions of an app side by side, and builds their definitions.

import { isObject, type Json } from '../../../base/same-json.ts'
import type { AppOrPod } from '../../../clients/marathon/apps-in-groups.ts'
import {
  blueGreenReplacedVersionLabel,
  haproxyDeploymentStartedAtLabel,
} from '../../../clients/marathon/blue-green-labels.ts'
import { getInstanceCount, normalizeDefinition } from '../../../clients/marathon/definition.ts'
import type { AppDefinition } from '../../../clients/marathon/groups.ts'
import { getServicePorts } from '../../../clients/marathon/rules/networks.ts'

export function getAppLabel({ labels }: AppDefinition, labelKey: string): string | undefined {
  const labelValue = isObject(labels) ? labels[labelKey] : undefined
  return typeof labelValue === 'string' ? labelValue : undefined
}

/** True for the scheduler of an SDK service. */
export const hasSdkPlans = (app: AppDefinition): boolean => getAppLabel(app, 'DCOS_COMMONS_API_VERSION') === 'v1'

/**
 * Labels `desiredApp` as started after `olderApp`. Marathon-LB treats the earlier of two apps in a group as the old one: it
 * uses that app's ports and labels, and drains as many of its tasks as the other app has healthy ones
 * (mesosphere/marathon-lb `get_apps`).
 */
export function labelAsNewerForMarathonLb(
  desiredApp: AppDefinition,
  olderApp: AppDefinition | undefined,
  now: Date,
): AppDefinition {
  // Read the start time label as UTC. It is written without a time zone, because otherwise Marathon-LB can't compare it
  // with a missing date.
  const olderStartMs = Date.parse(`${(olderApp && getAppLabel(olderApp, haproxyDeploymentStartedAtLabel)) ?? ''}Z`)
  const startAt = new Date(Math.max(now.getTime(), Number.isNaN(olderStartMs) ? 0 : olderStartMs + 1000))
  const labels = isObject(desiredApp.labels) ? desiredApp.labels : {}
  return { ...desiredApp, labels: { ...labels, [haproxyDeploymentStartedAtLabel]: startAt.toISOString().slice(0, -1) } }
}

export interface TemporaryBlueGreenApp {
  readonly id: string
  readonly instances: number
  /** The version of the currently running app. */
  readonly oldVersion: string
}

/**
 * Turns the new version (normalized as Marathon shows it) into a separate app. It gets its own service ports, but is
 * served on those of the running app.
 */
export function buildTemporaryBlueGreenDefinition(
  desiredApp: AppDefinition,
  liveApp: AppDefinition,
  { id, instances, oldVersion }: TemporaryBlueGreenApp,
): AppDefinition {
  const { portDefinitions, container, ...otherFields } = desiredApp
  const portLabelPairs = getServicePorts(normalizeDefinition('app', liveApp)).map(({ number: servicePort }, index) => [
    `HAPROXY_${index}_PORT`,
    String(servicePort),
  ])
  const mergedLabels = {
    ...Object.fromEntries(portLabelPairs),
    ...(isObject(otherFields.labels) ? otherFields.labels : {}),
    [blueGreenReplacedVersionLabel]: oldVersion,
  }
  return {
    ...otherFields,
    id,
    instances,
    labels: mergedLabels,
    ...(Array.isArray(portDefinitions)
      ? { portDefinitions: portDefinitions.map(portDefinition => withAutoPort(portDefinition, 'port')) }
      : {}),
    ...(container === undefined ? {} : { container: withFreePorts(container) }),
  }
}

const withFreePorts = (container: Json): Json =>
  isObject(container) && Array.isArray(container.portMappings)
    ? { ...container, portMappings: container.portMappings.map(mapping => withAutoPort(mapping, 'servicePort')) }
    : container

/** Sets the port to 0, which lets Marathon choose one. */
const withAutoPort = (portEntry: Json, portField: 'port' | 'servicePort'): Json =>
  isObject(portEntry) ? { ...portEntry, [portField]: 0 } : portEntry

const groupLabel = 'HAPROXY_DEPLOYMENT_GROUP'

/** Returns why two versions can't run side by side, or undefined if they can. `allApps` lists every running app and pod. */
export function findBlueGreenObstacle(
  desiredApp: AppOrPod,
  liveApp: AppOrPod,
  allApps: readonly AppOrPod[],
): string | undefined {
  const desiredSpec = normalizeDefinition('app', desiredApp.definition)
  const liveSpec = normalizeDefinition('app', liveApp.definition)
  const { labels, healthChecks, requirePorts, portDefinitions, container, residency, networks } = desiredSpec
  const group = getAppLabel(liveSpec, groupLabel)
  const other = allApps.find(({ id, definition }) => id !== liveApp.id && getAppLabel(definition, groupLabel) === group)
  const mappings = isObject(container) ? asObjectList(container.portMappings) : []
  const liveCount = getInstanceCount('app', liveSpec)
  const wanted = getInstanceCount('app', desiredSpec)
  if (desiredApp.kind === 'pod') return 'Marathon-LB does not serve pods'
  if (isObject(residency) || isObject(liveSpec.residency)) return 'its persistent volumes stay with the old version'
  if (![desiredSpec, liveSpec].every(isServed)) return 'Marathon-LB does not serve it: it has no label HAPROXY_GROUP'
  if (group === undefined || getAppLabel(desiredSpec, groupLabel) !== group)
    return `the version that runs and the file need the same label ${groupLabel}. Add it to the file, and deploy that once with --strategy rolling`
  if (other) return `${other.id} has the same ${groupLabel}`
  if (isObject(labels) && labels.HAPROXY_DEPLOYMENT_NEW_INSTANCES !== undefined)
    return 'its label HAPROXY_DEPLOYMENT_NEW_INSTANCES belongs to zdd.py. Remove it from the file'
  if (isObject(labels) && labels.MARATHON_SINGLE_INSTANCE_APP === 'true')
    return 'its label MARATHON_SINGLE_INSTANCE_APP forbids a second instance'
  if (asObjectList(healthChecks).length === 0)
    return "without a health check, dcosctl can't tell when the new version is ready"
  if (asObjectList(networks).some(({ mode }) => mode === 'container'))
    return "its instances have their own IP addresses, so dcosctl can't find them in Marathon-LB"
  if (mappings.some(({ hostPort }) => isFixed(hostPort)) || (requirePorts === true && hasFixedPort(portDefinitions)))
    return "it uses a fixed port on the agent, so the new version can't run beside the old one"
  if (wanted < liveCount) return `the file has fewer instances (${wanted}) than run now (${liveCount}). Scale it first`
  return undefined
}

/** True if the app has the label `HAPROXY_GROUP`, or a per-port one such as `HAPROXY_0_GROUP`. */
const isServed = ({ labels }: AppDefinition): boolean =>
  isObject(labels) && Object.keys(labels).some(labelKey => /^HAPROXY_(\d+_)?GROUP$/.test(labelKey))

const asObjectList = (maybeArray: unknown): readonly Readonly<Record<string, unknown>>[] =>
  Array.isArray(maybeArray) ? maybeArray.filter(isObject) : []

const isFixed = (port: unknown): boolean => typeof port === 'number' && port !== 0

const hasFixedPort = (portDefinitions: Json | undefined): boolean =>
  asObjectList(portDefinitions).some(({ port }) => isFixed(port))

/** Returns the ids of Marathon-LB apps, recognized by their package label or their image. */
export const findMarathonLbApps = (apps: readonly AppOrPod[]): readonly string[] =>
  apps.filter(({ kind, definition }) => kind === 'app' && isBalancer(definition)).map(({ id }) => id)

function isBalancer(definition: AppDefinition): boolean {
  if (getAppLabel(definition, 'DCOS_PACKAGE_NAME') === 'marathon-lb') return true
  const { container } = definition
  const docker = isObject(container) && isObject(container.docker) ? container.docker : {}
  return typeof docker.image === 'string' && /(^|\/)marathon-lb(:|@|$)/.test(docker.image)
}

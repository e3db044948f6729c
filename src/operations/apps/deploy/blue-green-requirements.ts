// Checks whether Marathon-LB can serve two versions of an app side by side.

import { isObject, type Json } from '../../../base/same-json.ts'
import type { AppOrPod } from '../../../clients/marathon/apps-in-groups.ts'
import { getInstanceCount, normalizeDefinition } from '../../../clients/marathon/definition.ts'
import type { AppDefinition } from '../../../clients/marathon/groups.ts'
import { getAppLabel } from './side-by-side.ts'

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
  const [before, after] = [getInstanceCount('app', current), getInstanceCount('app', desired)]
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

// Compares definitions of apps and pods, without what Marathon adds to them.
// Source: mesosphere/marathon docs/docs/rest-api/public/api/v2/types/{app,pod}.raml, 1.4 to 1.11.
import { type Defaults, isObject, type Json, sameJson } from '../base/same-json.ts'
import type { Definition } from './groups.ts'

export type Kind = 'app' | 'pod'

/** Describe what runs. With a `version`, a PUT would return to that version. */
const told: ReadonlySet<string> = new Set([
  ...['version', 'versionInfo', 'deployments', 'readinessCheckResults', 'lastTaskFailure', 'taskStats', 'tasks'],
  ...['tasksStaged', 'tasksRunning', 'tasksHealthy', 'tasksUnhealthy'],
])

/** Fields that people write. Others that only the server has are its own. */
const written: Readonly<Record<Kind, ReadonlySet<string>>> = {
  app: new Set([
    ...['acceptedResourceRoles', 'args', 'backoffFactor', 'backoffSeconds', 'check', 'cmd', 'constraints', 'container'],
    ...['cpus', 'dependencies', 'disk', 'env', 'executor', 'executorResources', 'fetch', 'gpus'],
    ...['healthChecks', 'instances', 'ipAddress'],
    ...['killSelection', 'labels', 'maxLaunchDelaySeconds', 'mem', 'networks', 'portDefinitions', 'ports'],
    ...['readinessChecks', 'requirePorts', 'residency', 'secrets', 'storeUrls', 'taskKillGracePeriodSeconds'],
    ...['unreachableStrategy', 'upgradeStrategy', 'uris', 'user', 'tty', 'resourceLimits'],
  ]),
  pod: new Set([
    ...['labels', 'user', 'environment', 'containers', 'secrets', 'volumes', 'networks', 'scaling', 'scheduling'],
    ...['executorResources', 'linuxInfo', 'legacySharedCgroups'],
  ]),
}

export const knownFields = (kind: Kind): readonly string[] => ['id', 'role', ...written[kind], ...told]

const defaults: Defaults = {
  acceptedResourceRoles: [['*']],
  backoffFactor: [1.15],
  backoffSeconds: [1],
  maxLaunchDelaySeconds: [3600, 300],
  cpus: [1],
  mem: [128],
  disk: [0],
  gpus: [0],
  instances: [1],
  executor: ['', '//cmd'],
  requirePorts: [false],
  networks: [[{ mode: 'host' }]],
  killSelection: ['YOUNGEST_FIRST'],
  unreachableStrategy: ['disabled', { inactiveAfterSeconds: 0, expungeAfterSeconds: 0 }],
  upgradeStrategy: [{ minimumHealthCapacity: 1, maximumOverCapacity: 1 }],
  minimumHealthCapacity: [1],
  maximumOverCapacity: [1],
  inactiveAfterSeconds: [0],
  expungeAfterSeconds: [0],
  extract: [true],
  executable: [false],
  cache: [false],
  forcePullImage: [false],
  forcePull: [false],
  privileged: [false],
  protocol: ['tcp', 'HTTP'],
  hostPort: [0],
  mode: ['RW'],
  name: ['default'],
  path: ['/'],
  portIndex: [0],
  ignoreHttp1xx: [false],
  ipProtocol: ['IPv4'],
  delaySeconds: [15],
  gracePeriodSeconds: [300],
  intervalSeconds: [60],
  timeoutSeconds: [20],
  maxConsecutiveFailures: [3],
  relaunchEscalationTimeoutSeconds: [3600],
  taskLostBehavior: ['WAIT_FOREVER'],
  kind: ['DOCKER', 'fixed'],
}

/**
 * What to send to Marathon: without what it adds, and without old names, which it refuses beside
 * new ones.
 */
export function definitionOf(definition: Definition): Definition {
  const own = Object.entries(definition).filter(([name, value]) => !told.has(name) && value !== null)
  const { id, ...fields } = inNewWords(Object.fromEntries(own))
  return { id: absolute(definition.id), ...fields }
}

export const absolute = (id: string): string => (id.startsWith('/') ? id : `/${id}`)

type Fields = Readonly<Record<string, Json>>

/**
 * What Marathon makes of an entry in `uris`. Without `extract: false` it would restart the app
 * (mesosphere/marathon AppNormalization.normalizeFetch, FetchUri.isExtract).
 */
export const artifactOf = (uri: Json) =>
  typeof uri === 'string' && archive.test(uri) ? { uri } : { uri, extract: false }

const archive = /^[^\s{}<>"|\\^`?#]*\.(tar|gz|tgz|tar\.bz2|tbz2|tar\.xz|txz|zip)([?#]|$)/

/**
 * Marathon up to 1.4 has other names for uris, ports and docker's network. 1.5 still accepts them.
 */
function inNewWords(fields: Fields): Fields {
  const { uris, ports, ...rest } = fields
  const has = (name: string) => Array.isArray(fields[name]) && fields[name].length > 0
  return {
    ...rest,
    ...(has('fetch') || !Array.isArray(uris) || uris.length === 0 ? {} : { fetch: uris.map(artifactOf) }),
    ...(has('portDefinitions') || ports === undefined ? {} : { ports }),
    ...dockerNetwork(fields),
  }
}

const modes: Readonly<Record<string, string>> = { HOST: 'host', BRIDGE: 'container/bridge' }

function dockerNetwork({ container, networks }: Fields): Fields {
  if (!isObject(container) || !isObject(container.docker) || networks !== undefined) return {}
  const { network, portMappings, ...docker } = container.docker
  const mode = typeof network === 'string' ? modes[network] : undefined
  if (mode === undefined) return {}
  const mapped = mode === 'host' || !portMappings ? {} : { portMappings }
  return { networks: [{ mode }], container: { ...container, docker, ...mapped } }
}

/** Returns only names: env may hold secrets. */
export function differingFields(kind: Kind, wanted: Definition, living: Definition): readonly string[] {
  const [one, other] = [comparable(wanted), comparable(living)]
  const [a, b] = [withoutChosenPorts(one, other), withoutChosenPorts(other, one)]
  return [...new Set([...Object.keys(a), ...Object.keys(b)])].toSorted().filter(name => {
    if (name === 'id') return false
    if (a[name] === undefined && !written[kind].has(name)) return false
    return !sameJson(a[name], b[name], defaults, name)
  })
}

const inAnyOrder = ['acceptedResourceRoles', 'constraints', 'dependencies']

/**
 * Marathon-LB reads from it which of two versions is newer. Only deployments write it, so it is no
 * part of what people compare (mesosphere/marathon-lb Longhelp.md).
 */
export const startedAtLabel = 'HAPROXY_DEPLOYMENT_STARTED_AT'

function comparable(definition: Definition): Fields {
  const fields: Record<string, Json> = withoutStart(definitionOf(definition))
  for (const name of inAnyOrder) {
    const list = fields[name]
    if (Array.isArray(list)) fields[name] = list.toSorted((one, other) => (text(one) < text(other) ? -1 : 1))
  }
  const { ports, ...rest } = fields
  return Array.isArray(ports) ? { ...rest, portDefinitions: ports.map(port => ({ port })) } : fields
}

/**
 * Marathon chooses a service port that is 0 or left out, and gives an app without any a port on
 * the host's network (mesosphere/marathon AppNormalization.applyDefaultPortDefinitions).
 */
function withoutChosenPorts({ portDefinitions, container, ...rest }: Fields, other: Fields): Fields {
  const isUsual = portDefinitions === undefined && isPortList(other.portDefinitions)
  const definitions = isUsual ? [{ port: 0 }] : portDefinitions
  const theirs = isObject(other.container) ? other.container.portMappings : undefined
  return {
    ...rest,
    ...(definitions === undefined
      ? {}
      : { portDefinitions: withoutChosen('port', definitions, other.portDefinitions ?? null) }),
    ...(container === undefined ? {} : { container }),
    ...(isObject(container) && container.portMappings
      ? {
          container: {
            ...container,
            portMappings: withoutChosen('servicePort', container.portMappings, theirs ?? null),
          },
        }
      : {}),
  }
}

const isPortList = (list: Json | undefined): boolean => Array.isArray(list) && list.length > 0

function withoutChosen(field: 'port' | 'servicePort', mine: Json, theirs: Json): Json {
  if (!Array.isArray(mine)) return mine
  return mine.map((one, index) => {
    const other = Array.isArray(theirs) ? theirs[index] : undefined
    if (!isObject(one) || (one[field] && isObject(other) && other[field])) return one
    const { [field]: _, ...rest } = one
    return { protocol: 'tcp', ...rest }
  })
}

function withoutStart({ labels, ...fields }: Fields): Record<string, Json> {
  if (!isObject(labels)) return labels === undefined ? fields : { ...fields, labels }
  const { [startedAtLabel]: _, ...rest } = labels
  return { ...fields, labels: rest }
}

const text = (value: Json): string => JSON.stringify(value)

export function instancesOf(kind: Kind, definition: Definition): number {
  if (kind === 'app') return typeof definition.instances === 'number' ? definition.instances : 1
  const { scaling } = definition
  return isObject(scaling) && typeof scaling.instances === 'number' ? scaling.instances : 1
}

/** What an operator has to provide before it can run. `ownRole` is Marathon's own role. */
export function needsOf(definition: Definition, ownRole: string | undefined): readonly string[] {
  const { secrets, residency, container, acceptedResourceRoles, role, volumes } = definition
  const needs: string[] = []
  if (isObject(secrets)) {
    const sources = Object.values(secrets).flatMap(secret => (isObject(secret) ? [String(secret.source)] : []))
    if (sources.length > 0) needs.push(`the secret ${sources.join(', ')} in the secret store`)
  }
  const inside = isObject(container) ? container.volumes : volumes
  const isLasting = (volume: Json) => isObject(volume) && volume.persistent !== undefined
  if (isObject(residency) || (Array.isArray(inside) && inside.some(isLasting)))
    needs.push('its persistent volumes, whose data is in no backup: it starts with empty ones')
  const roles = [...(Array.isArray(acceptedResourceRoles) ? acceptedResourceRoles : []), role ?? '']
  const foreign = [...new Set(roles)].filter(one => one !== '*' && one !== '' && one !== ownRole)
  if (foreign.length > 0) needs.push(`resources of the role ${foreign.join(', ')}`)
  return needs
}

/**
 * Their defaults are left out. Not `instances`, `cpus` and `mem`, which people look for, nor
 * `hostPort`, which has another meaning if it is missing in a container network.
 */
const quiet: ReadonlySet<string> = new Set([
  ...['backoffFactor', 'backoffSeconds', 'maxLaunchDelaySeconds', 'disk', 'gpus', 'executor', 'requirePorts'],
  ...['killSelection', 'upgradeStrategy'],
  ...['extract', 'executable', 'cache', 'forcePullImage', 'forcePull', 'privileged'],
  ...['ignoreHttp1xx', 'ipProtocol', 'delaySeconds', 'gracePeriodSeconds', 'intervalSeconds', 'timeoutSeconds'],
  ...['maxConsecutiveFailures'],
])

/** Leaves out what Marathon would fill in again; sorts fields by name, the id first. */
export function withoutDefaults(kind: Kind, definition: Definition): Definition {
  const { id, ...fields } = definition
  const kept = Object.entries(fields).filter(([name]) => written[kind].has(name) || name === 'role')
  return { id, ...quietened(withoutStart(Object.fromEntries(kept))) }
}

function quietened(fields: Fields): Fields {
  return Object.fromEntries(
    Object.entries(fields)
      .toSorted(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([name, value]) => {
        if (value === null || isEmptyList(value)) return []
        if (quiet.has(name) && (defaults[name] ?? []).some(usual => sameJson(usual, value, {}))) return []
        return [[name, ofPeople.has(name) ? value : quietValue(value)]]
      }),
  )
}

const isEmptyList = (value: Json): boolean =>
  typeof value === 'object' && value !== null && (Array.isArray(value) ? value : Object.keys(value)).length === 0

/** People choose the names in these fields. */
const ofPeople: ReadonlySet<string> = new Set(['env', 'environment', 'labels', 'secrets', 'parameters', 'options'])

const quietValue = (value: Json): Json => {
  if (Array.isArray(value)) return value.map(quietValue)
  return isObject(value) ? quietened(value) : value
}

// Extracts named things such as apps, agents or quotas from responses of Mesos, Marathon and Metronome, and compares them.
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { isObject } from '../../base/same-json.ts'
import { formatDuration } from '../../base/text/durations.ts'
import { listAppsAndPods } from '../../clients/marathon/apps-in-groups.ts'
import { normalizeDefinition } from '../../clients/marathon/definition.ts'
import { marathonGroupSchema } from '../../clients/marathon/groups.ts'
import type { AppOrPodKind } from '../../clients/marathon/rules/validate-and-normalize.ts'
import { getJobSchedules, getJobWithoutSchedulesAndRuns } from '../../clients/metronome/definition.ts'
import { metronomeJobsSchema } from '../../clients/metronome/metronome.ts'
import type { ReplicatedLogCheckResult } from '../../formats/replicated-log/archive.ts'
import { type MesosRegistry, mesosRegistrySchema } from '../../formats/replicated-log/registry.ts'
import { listAgentsInReplicatedLog } from '../verify/compare-agents.ts'

export interface NamedResourcesOfOneKind {
  /** The kind of resource, as shown to the operator, for example `Marathon apps`. */
  readonly kind: string
  readonly items: ReadonlyMap<string, unknown>
  /** Returns what may be shown of a field's value, or undefined if only its name may. */
  readonly redact: (fieldPath: string, text: string) => string | undefined
}

export interface FieldChange {
  /** The path of the field, such as `container.docker.image`. Empty for a value without fields. */
  readonly field: string
  /** The field's value before and after the change. Both are absent if the values may be secret. */
  readonly before?: string
  readonly after?: string
}

export interface ResourceChange {
  readonly kind: string
  readonly name: string
  readonly change: 'added' | 'removed' | 'changed'
  readonly fields: readonly FieldChange[]
}

/** Returns the added, removed and changed resources. Ignores kinds that only one side has. */
export function diffResources(
  oldResources: readonly NamedResourcesOfOneKind[],
  newResources: readonly NamedResourcesOfOneKind[],
): readonly ResourceChange[] {
  return oldResources.flatMap(oldResourcesOfKind => {
    const newResourcesOfKind = newResources.find(({ kind }) => kind === oldResourcesOfKind.kind)
    return newResourcesOfKind ? diffKind(oldResourcesOfKind, newResourcesOfKind) : []
  })
}

/** Returns the kinds of resources that only one side has. */
export function findResourceKindsOnOneSideOnly(
  oldResources: readonly NamedResourcesOfOneKind[],
  newResources: readonly NamedResourcesOfOneKind[],
): readonly string[] {
  const listKinds = (resourcesPerKind: readonly NamedResourcesOfOneKind[]) => resourcesPerKind.map(({ kind }) => kind)
  const oldKinds = listKinds(oldResources)
  const newKinds = listKinds(newResources)
  return [...oldKinds.filter(kind => !newKinds.includes(kind)), ...newKinds.filter(kind => !oldKinds.includes(kind))]
}

function diffKind(
  { kind, items: oldResourceByName, redact }: NamedResourcesOfOneKind,
  { items: newResourceByName }: NamedResourcesOfOneKind,
): readonly ResourceChange[] {
  const resourceNames = [...new Set([...oldResourceByName.keys(), ...newResourceByName.keys()])].sort()
  return resourceNames.flatMap((name): readonly ResourceChange[] => {
    if (!oldResourceByName.has(name)) return [{ kind, name, change: 'added', fields: [] }]
    if (!newResourceByName.has(name)) return [{ kind, name, change: 'removed', fields: [] }]
    const fieldChanges = diffFields(oldResourceByName.get(name), newResourceByName.get(name), '', redact)
    return fieldChanges.length > 0 ? [{ kind, name, change: 'changed', fields: fieldChanges }] : []
  })
}

function diffFields(
  oldValue: unknown,
  newValue: unknown,
  field: string,
  redact: NamedResourcesOfOneKind['redact'],
): readonly FieldChange[] {
  if (isDeepStrictEqual(oldValue, newValue)) return []
  if (isObject(oldValue) && isObject(newValue)) {
    const keys = [...new Set([...Object.keys(oldValue), ...Object.keys(newValue)])].sort()
    return keys.flatMap(key => diffFields(oldValue[key], newValue[key], field === '' ? key : `${field}.${key}`, redact))
  }
  if (Array.isArray(oldValue) && Array.isArray(newValue) && oldValue.length === newValue.length)
    return oldValue.flatMap((oldElement, index) =>
      diffFields(oldElement, newValue[index], `${field}[${index}]`, redact),
    )
  const before = redact(field, formatValue(oldValue))
  const after = redact(field, formatValue(newValue))
  return [before === undefined || after === undefined || before === after ? { field } : { field, before, after }]
}

const formatValue = (fieldValue: unknown): string =>
  fieldValue === undefined ? 'nothing' : typeof fieldValue === 'string' ? fieldValue : JSON.stringify(fieldValue)

/** @param canShowFieldValue whether the value of a field may be printed */
const toResources = (
  resourceKindLabel: string,
  resourceEntries: Iterable<readonly [name: string, value: unknown]>,
  canShowFieldValue: (fieldPath: string) => boolean = () => true,
): NamedResourcesOfOneKind => ({
  kind: resourceKindLabel,
  items: new Map(resourceEntries),
  redact: (fieldPath, text) => (canShowFieldValue(fieldPath) ? text : undefined),
})

/** The fields whose values may be printed. Other fields may contain secrets, so we show only that they changed. */
const plainFields = new Set([
  'instances',
  'cpus',
  'mem',
  'disk',
  'gpus',
  'role',
  'container.docker.image',
  'container.type',
])

/** Extracts apps and pods from a `/v2/groups` response. */
export function parseMarathonResources(groupsResponseJson: unknown): readonly NamedResourcesOfOneKind[] {
  const appsAndPods = listAppsAndPods(marathonGroupSchema.parse(groupsResponseJson))
  const listDefinitions = (appOrPodKind: AppOrPodKind) =>
    appsAndPods
      .filter(appOrPod => appOrPod.kind === appOrPodKind)
      .map(({ id, definition }) => [id, normalizeDefinition(appOrPodKind, definition)] as const)
  return [
    toResources('Marathon apps', listDefinitions('app'), fieldPath => plainFields.has(fieldPath)),
    toResources('Marathon pods', listDefinitions('pod'), fieldPath => plainFields.has(fieldPath)),
  ]
}

/** Extracts jobs from a response of Metronome's `/v1/jobs`. */
export function parseMetronomeResources(jobsResponseJson: unknown): readonly NamedResourcesOfOneKind[] {
  const jobEntries = metronomeJobsSchema.parse(jobsResponseJson).map(job => {
    const schedulesById = Object.fromEntries(getJobSchedules(job))
    return [job.id, { ...getJobWithoutSchedulesAndRuns(job), schedules: schedulesById }] as const
  })
  return [toResources('Metronome jobs', jobEntries, fieldPath => plainFields.has(fieldPath.replace(/^run\./, '')))]
}

/** Extracts agents, quotas and so on from a response of the leading master's `/registrar(1)/registry`. */
export function parseMesosRegistryResources(registryResponseJson: unknown): readonly NamedResourcesOfOneKind[] {
  const registry = mesosRegistrySchema.parse(registryResponseJson)
  const agentEntries = registry.slaves.slaves.map(
    ({ info }) => [agentName(info.id.value, info.hostname), { attributes: info.attributes }] as const,
  )
  const toAgentIdEntries = ({ slaves }: MesosRegistry['gone']) => slaves.map(({ id }) => [id.value, {}] as const)
  const quotaEntries = [...registry.quotas.map(({ info }) => info), ...registry.quota_configs].map(
    quota => [quota.role, quota] as const,
  )
  const weightEntries = registry.weights.map(({ info }) => [info.role, { weight: info.weight }] as const)
  const maintenanceEntries = registry.schedules.flatMap(({ windows }) => windows).flatMap(machinesOf)
  const capabilityEntries = registry.minimum_capabilities.map(({ capability }) => [capability, {}] as const)
  return [
    toResources('Mesos agents', agentEntries),
    toResources('Unreachable agents', toAgentIdEntries(registry.unreachable)),
    toResources('Agents marked gone', toAgentIdEntries(registry.gone)),
    toResources('Quotas', quotaEntries),
    toResources('Weights', weightEntries),
    toResources('Machines under maintenance', maintenanceEntries),
    toResources('Minimum capabilities', capabilityEntries),
  ]
}

function machinesOf({ machine_ids, unavailability }: MesosRegistry['schedules'][number]['windows'][number]) {
  const { start, duration } = unavailability
  const maintenanceWindow = {
    from: new Date(Number(start.nanoseconds / 1_000_000n)).toISOString(),
    ...(duration ? { for: formatDuration(Number(duration.nanoseconds) / 1e9) } : {}),
  }
  return machine_ids.map(({ hostname, ip }) => [hostname || ip, maintenanceWindow] as const)
}

const agentName = (agentId: string, hostname: string): string => `${hostname} (${agentId})`

export function extractReplicatedLogAgents(
  logCheckResults: readonly ReplicatedLogCheckResult[],
): readonly NamedResourcesOfOneKind[] {
  const agentIdHostnamePairs = listAgentsInReplicatedLog('', logCheckResults).flatMap(({ agents }) => [...agents])
  const agentEntries = agentIdHostnamePairs.map(([agentId, hostname]) => [agentName(agentId, hostname), {}] as const)
  return [toResources('Agents in the replicated log', agentEntries)]
}

/**
 * The Mesos flags that are left out of a comparison: they identify the master itself, so they differ after a change of
 * leader.
 */
const flagsOfOneMaster = new Set(['advertise_ip', 'hostname', 'ip'])

const secretFlags = /credential|secret|password|acls|key|auth|^modules$/i

/**
 * Masks each URL of a list up to its last `@`, since a password may contain `@` and `/`. A login may also stand in a
 * mistyped URL, or in none.
 */
const maskLogins = (urls: string): string =>
  urls
    .split(/(?<=[\s,])(?=\w{1,20}:\/\/)/)
    .map(url => (/^file:\/\/\/[^:]*$/.test(url) ? url : url.replace(/^(\w{1,20}:\/\/)?.*@/s, '$1***@')))
    .join('')

/** Extracts Mesos flags from a `/flags` response. */
export function parseMesosFlagResources(flagsResponseJson: unknown): readonly NamedResourcesOfOneKind[] {
  const { flags } = z.object({ flags: z.record(z.string(), z.string()) }).parse(flagsResponseJson)
  const valueByFlag = new Map(
    Object.entries(flags)
      .filter(([flagName]) => !flagsOfOneMaster.has(flagName))
      .map(([name, value]) => [name, secretFlags.test(name) ? { value } : value]),
  )
  // Show the values of plain flags only. Secret flags were wrapped in an object above, and fields of objects are
  // hidden.
  return [
    { kind: 'Mesos flags', items: valueByFlag, redact: (path, text) => (path === '' ? maskLogins(text) : undefined) },
  ]
}

export function versionsToDiffableResources(
  versionByProduct: Readonly<Record<string, string | undefined>>,
): readonly NamedResourcesOfOneKind[] {
  const productVersionPairs = Object.entries(versionByProduct).filter(([, version]) => version !== undefined)
  return productVersionPairs.length === 0 ? [] : [toResources('Versions', productVersionPairs)]
}

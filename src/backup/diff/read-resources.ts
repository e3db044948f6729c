// Extracts apps, agents, quotas and so on from responses of Mesos, Marathon and Metronome.

import { z } from 'zod'
import { listAppsAndPods } from '../../clients/marathon/apps-in-groups.ts'
import { normalizeDefinition } from '../../clients/marathon/definition.ts'
import { marathonGroupSchema } from '../../clients/marathon/groups.ts'
import type { AppOrPodKind } from '../../clients/marathon/rules/validate-and-normalize.ts'
import { getJobSchedules, getJobWithoutSchedulesAndRuns } from '../../clients/metronome/definition.ts'
import { metronomeJobsSchema } from '../../clients/metronome/metronome.ts'
import { formatDuration } from '../../cluster/config/duration.ts'
import type { ReplicatedLogCheckResult } from '../../formats/replicated-log/archive.ts'
import { type MesosRegistry, mesosRegistrySchema } from '../../formats/replicated-log/registry.ts'
import { listAgentsInReplicatedLog } from '../verify/compare-agents.ts'
import type { NamedResourcesOfOneKind } from './resources.ts'

/** @param shown whether the value of a field may be printed */
const toResources = (
  kind: string,
  items: Iterable<readonly [name: string, value: unknown]>,
  shown: NamedResourcesOfOneKind['shown'] = () => true,
): NamedResourcesOfOneKind => ({ kind, items: new Map(items), shown })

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
export function parseMarathonResources(body: unknown): readonly NamedResourcesOfOneKind[] {
  const appsAndPods = listAppsAndPods(marathonGroupSchema.parse(body))
  const listDefinitions = (kind: AppOrPodKind) =>
    appsAndPods
      .filter(app => app.kind === kind)
      .map(({ id, definition }) => [id, normalizeDefinition(kind, definition)] as const)
  return [
    toResources('Marathon apps', listDefinitions('app'), field => plainFields.has(field)),
    toResources('Marathon pods', listDefinitions('pod'), field => plainFields.has(field)),
  ]
}

/** Extracts jobs from a response of Metronome's `/v1/jobs`. */
export function parseMetronomeResources(body: unknown): readonly NamedResourcesOfOneKind[] {
  const jobs = metronomeJobsSchema.parse(body).map(job => {
    const schedules = Object.fromEntries(getJobSchedules(job))
    return [job.id, { ...getJobWithoutSchedulesAndRuns(job), schedules }] as const
  })
  return [toResources('Metronome jobs', jobs, field => plainFields.has(field.replace(/^run\./, '')))]
}

/** Extracts agents, quotas and so on from a response of the leading master's `/registrar(1)/registry`. */
export function parseMesosRegistryResources(body: unknown): readonly NamedResourcesOfOneKind[] {
  const registry = mesosRegistrySchema.parse(body)
  const agents = registry.slaves.slaves.map(
    ({ info }) => [agentName(info.id.value, info.hostname), { attributes: info.attributes }] as const,
  )
  const listIds = ({ slaves }: MesosRegistry['gone']) => slaves.map(({ id }) => [id.value, {}] as const)
  const quotas = [...registry.quotas.map(({ info }) => info), ...registry.quota_configs].map(
    quota => [quota.role, quota] as const,
  )
  const weights = registry.weights.map(({ info }) => [info.role, { weight: info.weight }] as const)
  const machines = registry.schedules.flatMap(({ windows }) => windows).flatMap(machinesOf)
  const capabilities = registry.minimum_capabilities.map(({ capability }) => [capability, {}] as const)
  return [
    toResources('Mesos agents', agents),
    toResources('Unreachable agents', listIds(registry.unreachable)),
    toResources('Agents marked gone', listIds(registry.gone)),
    toResources('Quotas', quotas),
    toResources('Weights', weights),
    toResources('Machines under maintenance', machines),
    toResources('Minimum capabilities', capabilities),
  ]
}

function machinesOf({ machine_ids, unavailability }: MesosRegistry['schedules'][number]['windows'][number]) {
  const { start, duration } = unavailability
  const window = {
    from: new Date(Number(start.nanoseconds / 1_000_000n)).toISOString(),
    ...(duration ? { for: formatDuration(Number(duration.nanoseconds) / 1e9) } : {}),
  }
  return machine_ids.map(({ hostname, ip }) => [hostname || ip, window] as const)
}

const agentName = (id: string, hostname: string): string => `${hostname} (${id})`

export function extractReplicatedLogAgents(
  verdicts: readonly ReplicatedLogCheckResult[],
): readonly NamedResourcesOfOneKind[] {
  const agents = listAgentsInReplicatedLog('', verdicts).flatMap(({ agents }) => [...agents])
  const items = agents.map(([id, hostname]) => [agentName(id, hostname), {}] as const)
  return [toResources('Agents in the replicated log', items)]
}

/**
 * The Mesos flags that are left out of a comparison: they identify the master itself, so they differ after a change of
 * leader.
 */
const flagsOfOneMaster = new Set(['advertise_ip', 'hostname', 'ip'])

const secretFlags = /credential|secret|password|acls|key|auth/i

/** Extracts Mesos flags from a `/flags` response. Masks users and passwords in URLs. */
export function parseMesosFlagResources(body: unknown): readonly NamedResourcesOfOneKind[] {
  const { flags } = z.object({ flags: z.record(z.string(), z.string()) }).parse(body)
  const items = new Map(
    Object.entries(flags)
      .filter(([name]) => !flagsOfOneMaster.has(name))
      .map(([name, value]) => [name, secretFlags.test(name) ? { value } : value.replace(/\/\/[^/@]*@/, '//***@')]),
  )
  // Show the values of plain flags only. Secret flags were wrapped in an object above, and fields of objects are
  // hidden.
  return [{ kind: 'Mesos flags', items, shown: field => field === '' }]
}

export function versionsToDiffableResources(
  versions: Readonly<Record<string, string | undefined>>,
): readonly NamedResourcesOfOneKind[] {
  const known = Object.entries(versions).filter(([, version]) => version !== undefined)
  return known.length === 0 ? [] : [toResources('Versions', known)]
}

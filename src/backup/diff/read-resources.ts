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

const all = () => true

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
  const held = listAppsAndPods(marathonGroupSchema.parse(body))
  const resources = (kind: string, which: AppOrPodKind): NamedResourcesOfOneKind => ({
    kind,
    items: new Map(
      held
        .filter(each => each.kind === which)
        .map(({ id, definition }) => [id, normalizeDefinition(which, definition)]),
    ),
    shown: field => plainFields.has(field),
  })
  return [resources('Marathon apps', 'app'), resources('Marathon pods', 'pod')]
}

/** Extracts jobs from a response of Metronome's `/v1/jobs`. */
export const parseMetronomeResources = (body: unknown): readonly NamedResourcesOfOneKind[] => [
  {
    kind: 'Metronome jobs',
    items: new Map(
      metronomeJobsSchema
        .parse(body)
        .map(job => [
          job.id,
          { ...getJobWithoutSchedulesAndRuns(job), schedules: Object.fromEntries(getJobSchedules(job)) },
        ]),
    ),
    shown: field => plainFields.has(field.replace(/^run\./, '')),
  },
]

/** Extracts agents, quotas and so on from a response of the leading master's `/registrar(1)/registry`. */
export function parseMesosRegistryResources(body: unknown): readonly NamedResourcesOfOneKind[] {
  const seen = mesosRegistrySchema.parse(body)
  const list = (kind: string, items: readonly (readonly [string, unknown])[]): NamedResourcesOfOneKind => ({
    kind,
    items: new Map(items),
    shown: all,
  })
  const ids = ({ slaves }: MesosRegistry['gone']) => slaves.map(({ id }) => [id.value, {}] as const)
  return [
    list(
      'Mesos agents',
      seen.slaves.slaves.map(({ info }) => [agentName(info.id.value, info.hostname), { attributes: info.attributes }]),
    ),
    list('Unreachable agents', ids(seen.unreachable)),
    list('Agents marked gone', ids(seen.gone)),
    list('Quotas', [
      ...seen.quotas.map(({ info }) => [info.role, info] as const),
      ...seen.quota_configs.map(each => [each.role, each] as const),
    ]),
    list(
      'Weights',
      seen.weights.map(({ info }) => [info.role, { weight: info.weight }]),
    ),
    list('Machines under maintenance', seen.schedules.flatMap(({ windows }) => windows).flatMap(machinesOf)),
    list(
      'Minimum capabilities',
      seen.minimum_capabilities.map(({ capability }) => [capability, {}]),
    ),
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
  const items = new Map(agents.map(([id, hostname]) => [agentName(id, hostname), {}]))
  return [{ kind: 'Agents in the replicated log', items, shown: all }]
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
  const known = Object.entries(versions).flatMap(([name, version]) =>
    version === undefined ? [] : [[name, version] as const],
  )
  return known.length === 0 ? [] : [{ kind: 'Versions', items: new Map(known), shown: all }]
}

// Reads the agents' dynamic reservations, including persistent volumes. Read-only.
import { posix } from 'node:path'
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

const rootSchema = z.looseObject({ root: z.string().optional() }).optional()
const sourceSchema = z.looseObject({ id: z.string().optional(), path: rootSchema, mount: rootSchema })
const labelsSchema = z.looseObject({
  labels: z.array(z.looseObject({ key: z.string(), value: z.string().optional() })).optional(),
})

/** A resource with every field that Mesos lists, because Mesos needs the same object back to free it. */
const resourceSchema = z.looseObject({
  name: z.string(),
  scalar: z.object({ value: z.number() }).optional(),
  /** Absent for static reservations, which come from the agent's own flags. */
  reservation: z.looseObject({ labels: labelsSchema.optional() }).optional(),
  reservations: z.array(z.looseObject({ type: z.string().optional(), labels: labelsSchema.optional() })).default([]),
  disk: z
    .looseObject({
      persistence: z.looseObject({ id: z.string() }).optional(),
      volume: z.looseObject({ container_path: z.string().optional() }).optional(),
      source: sourceSchema.optional(),
    })
    .optional(),
})
export type MesosResource = z.output<typeof resourceSchema>

const resourcesByRoleSchema = z.record(z.string(), z.array(resourceSchema)).default({})

const amount = z.number().default(0)
const responseSchema = z.object({
  slaves: z.array(
    z.object({
      id: z.string(),
      hostname: z.string(),
      resources: z.object({ cpus: amount, mem: amount, disk: amount }).prefault({}),
      reserved_resources_full: resourcesByRoleSchema,
    }),
  ),
  recovered_slaves: z.array(z.unknown()).default([]),
})

export interface ReservedResource {
  readonly role: string
  readonly resource: MesosResource
}

interface AgentReservations {
  readonly id: string
  readonly hostname: string
  /** All that the agent has, reserved or not. Memory and disk are in MB. */
  readonly total: { readonly cpus: number; readonly mem: number; readonly disk: number }
  readonly resources: readonly ReservedResource[]
}

export interface ClusterReservations {
  readonly agents: readonly AgentReservations[]
  /** The number of agents that have not re-registered since the leader changed. Their reservations are unknown. */
  readonly awaitedAgentCount: number
}

/**
 * Fetches the dynamic reservations of every agent from the leading master.
 * @throws UnexpectedResponseError
 */
export async function fetchReservations(master: HttpService): Promise<ClusterReservations> {
  const { slaves, recovered_slaves: awaitedAgents } = await fetchLargeServiceJson(master, '/slaves', responseSchema)
  const agents = slaves.map(({ id, hostname, resources: total, reserved_resources_full: resourcesByRole }) => ({
    id,
    hostname,
    total,
    resources: listDynamic(resourcesByRole),
  }))
  return { agents, awaitedAgentCount: awaitedAgents.length }
}

const agentStateSchema = z.object({ id: z.string().default(''), reserved_resources_full: resourcesByRoleSchema })

/** Asks the agent itself, which needs no master. @throws UnexpectedResponseError */
export async function fetchReservationsOfAgent(
  agent: HttpService,
): Promise<Pick<AgentReservations, 'id' | 'resources'>> {
  const { id, reserved_resources_full: resourcesByRole } = await fetchLargeServiceJson(
    agent,
    '/state',
    agentStateSchema,
  )
  return { id, resources: listDynamic(resourcesByRole) }
}

const listDynamic = (resourcesByRole: z.output<typeof resourcesByRoleSchema>): readonly ReservedResource[] =>
  Object.entries(resourcesByRole).flatMap(([role, resources]) =>
    resources.filter(isDynamic).map(resource => ({ role, resource })),
  )

/**
 * True if the resource is reserved dynamically. Only its last reservation counts, and only that one can be undone
 * (apache/mesos `popReservation`).
 */
const isDynamic = ({ reservation: legacyReservation, reservations }: MesosResource): boolean =>
  reservations.length > 0 ? reservations.at(-1)?.type === 'DYNAMIC' : legacyReservation !== undefined

export const getPersistentVolumeId = ({ disk }: MesosResource): string | undefined => disk?.persistence?.id

const listLabels = ({ reservation, reservations }: MesosResource) =>
  (reservations.at(-1) ?? reservation)?.labels?.labels ?? []

export const getReservationLabel = (resource: MesosResource, name: string): string | undefined =>
  listLabels(resource).find(({ key }) => key === name)?.value

/** Identifies a reservation on its agent, with or without a volume on it. Reservations with the same labels get one key. */
export const getReservationKey = ({ role, resource }: ReservedResource): string =>
  JSON.stringify([
    role,
    resource.name,
    ...listLabels(resource)
      .map(({ key, value }) => `${key}=${value}`)
      .sort(),
  ])

/** Returns an absolute path, or one below the agent's `work_dir` (apache/mesos getPersistentVolumePath). */
export function getVolumeFolder({ role, resource }: ReservedResource): string {
  const { id: csiId = '', path, mount } = resource.disk?.source ?? {}
  const root = posix.join((mount ?? path)?.root ?? '', encodeURIComponent(csiId))
  return mount
    ? root
    : posix.join(root, 'volumes/roles', role.replaceAll('/', ' '), getPersistentVolumeId(resource) ?? '')
}

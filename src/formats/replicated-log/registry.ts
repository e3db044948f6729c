// Reads the registry of Mesos masters, from a log or from `/registrar(1)/registry`.
import { z } from 'zod'
import type { ProtobufMessage } from './protobuf.ts'
import { decodeVariableMessage, type LogVariable } from './replica.ts'

/** The name of the variable in the replicated log that holds the registry (apache/mesos src/master/registrar.cpp). */
export const registryVariableName = 'registry'

const id = z.object({ value: z.string() })
/** The schema of a time or duration in nanoseconds. Values beyond 2^53 arrive as strings. */
const nanoseconds = z.object({ nanoseconds: z.union([z.number(), z.string()]).transform(BigInt) })
const deactivated = z.boolean().default(false)
const state = z.object({ deactivated, drain_info: z.object({}).optional() })
const toStanding = ({ deactivated, drain_info }: z.output<typeof state>): AgentStanding => ({
  ...(deactivated && { deactivated }),
  ...(drain_info && { drained: true }),
})
const lost = state.extend({ id, timestamp: nanoseconds })
const amounts = z.record(z.string(), z.object({ value: z.number() })).optional()
const resources = z.array(z.object({ name: z.string(), scalar: z.object({ value: z.number() }).optional() })).optional()
const machineId = z.object({ hostname: z.string().default(''), ip: z.string().default('') })
/** The machine modes, in the order of Mesos' enum, which starts at 1. */
const machineModes = ['UP', 'DRAINING', 'DOWN'] as const
const maintenanceWindow = z.object({
  machine_ids: z.array(machineId).default([]),
  unavailability: z.object({ start: nanoseconds, duration: nanoseconds.optional() }),
})

/** The parts of the registry that we use. Mesos omits empty lists from the JSON. */
export const mesosRegistrySchema = z.object({
  slaves: z
    .object({
      slaves: z.array(state.extend({ info: z.looseObject({ id, hostname: z.string() }) })).default([]),
    })
    .default({ slaves: [] }),
  unreachable: z.object({ slaves: z.array(lost).default([]) }).default({ slaves: [] }),
  gone: z.object({ slaves: z.array(lost).default([]) }).default({ slaves: [] }),
  machines: z
    .object({
      machines: z
        .array(z.object({ info: z.object({ id: machineId, mode: z.enum(machineModes).optional() }) }))
        .default([]),
    })
    .default({ machines: [] }),
  weights: z.array(z.object({ info: z.object({ role: z.string().default('*'), weight: z.number() }) })).default([]),
  quotas: z
    .array(z.object({ info: z.looseObject({ role: z.string().default('*'), guarantee: resources }) }))
    .default([]),
  quota_configs: z.array(z.looseObject({ role: z.string(), guarantees: amounts, limits: amounts })).default([]),
  minimum_capabilities: z.array(z.object({ capability: z.string() })).default([]),
  // The maintenance schedules. A deleted schedule remains in the registry as an empty one.
  schedules: z.array(z.object({ windows: z.array(maintenanceWindow).default([]) })).default([]),
})
export type MesosRegistry = z.output<typeof mesosRegistrySchema>
type MaintenanceWindow = z.output<typeof maintenanceWindow>

interface AgentStanding {
  /** True if an operator has drained or deactivated the agent (since Mesos 1.9). */
  readonly deactivated?: true
  /** True if it is drained, or being drained. */
  readonly drained?: true
}

/** An agent that is unreachable or gone. `since` is an RFC 3339 time. */
export interface UnreachableOrGoneAgent extends AgentStanding {
  readonly id: string
  readonly since: string
}

interface Quota {
  readonly role: string
  /** The guaranteed amounts, by resource name. */
  readonly guarantees: Readonly<Record<string, number>>
  readonly limits: Readonly<Record<string, number>>
}

export interface RegistrySummary {
  readonly agents: readonly (AgentStanding & { readonly id: string; readonly hostname: string })[]
  /** The unreachable agents, without host names. Mesos keeps them for two weeks (`registry_max_agent_age`). */
  readonly unreachable: readonly UnreachableOrGoneAgent[]
  readonly gone: readonly UnreachableOrGoneAgent[]
  readonly quotas: readonly Quota[]
  readonly weights: readonly { readonly role: string; readonly weight: number }[]
  /** The maintenance windows. `for` is the duration in seconds; a window without it never ends. */
  readonly maintenance: readonly {
    readonly machines: readonly string[]
    readonly from: string
    readonly for?: number
  }[]
  /** The machines that have a maintenance window, by host name or address. */
  readonly machines: readonly { readonly machine: string; readonly mode: string }[]
  /** The capabilities that a master needs. A master that lacks any of them exits when it reads this registry. */
  readonly minimumCapabilities: readonly string[]
}

/**
 * Decodes and summarizes the Mesos registry that is stored in the replicated log.
 * @throws ReplicatedLogDamageError if a required field is missing
 */
export const summarizeRegistryVariable = (registryLogVariable: LogVariable): RegistrySummary =>
  toRegistrySummary(registryIn(registryLogVariable))

/** Returns the id of the leader that wrote the registry. Each process of a master draws its own. */
export const readRegistryLeaderId = (registryLogVariable: LogVariable): string | undefined =>
  decodeVariableMessage(registryLogVariable, registryVariableName).message(1, 'master')?.message(1, 'info')?.text(1)

/**
 * Decodes the registry. The field numbers are from apache/mesos src/master/registry.proto, include/mesos/mesos.proto
 * and include/mesos/quota/quota.proto.
 */
function registryIn(registryLogVariable: LogVariable): MesosRegistry {
  const registryProto = decodeVariableMessage(registryLogVariable, registryVariableName)
  const readAgents = (number: number, name: string) => registryProto.message(number, name)?.messages(1, 'slaves') ?? []
  return {
    slaves: {
      slaves: readAgents(2, 'slaves').map(agent => {
        const info = agent.requiredMessage(1, 'info')
        return { info: { hostname: info.requiredText(1, 'hostname'), id: idIn(info, 6) }, ...standingIn(agent, 2, 3) }
      }),
    },
    unreachable: { slaves: readAgents(7, 'unreachable').map(lostIn) },
    gone: { slaves: readAgents(8, 'gone').map(lostIn) },
    machines: {
      machines: (registryProto.message(3, 'machines')?.messages(1, 'machines') ?? []).map(machineMessage => {
        const machineInfoMessage = machineMessage.requiredMessage(1, 'info')
        const maintenanceMode = machineModes[Number(machineInfoMessage.varint(2) ?? 0n) - 1]
        return { info: { id: machineIn(machineInfoMessage.requiredMessage(1, 'id')), mode: maintenanceMode } }
      }),
    },
    schedules: registryProto.messages(4, 'schedules').map(scheduleMessage => ({
      windows: scheduleMessage.messages(1, 'windows').map(windowIn),
    })),
    quotas: registryProto.messages(5, 'quotas').map(quotaMessage => {
      const quotaInfoMessage = quotaMessage.requiredMessage(1, 'info')
      const guaranteedResources = quotaInfoMessage.messages(3, 'guarantee').map(resourceMessage => {
        const scalarMessage = resourceMessage.message(3, 'scalar')
        return { name: resourceMessage.requiredText(1, 'name'), scalar: scalarMessage && amountIn(scalarMessage) }
      })
      return { info: { role: quotaInfoMessage.text(1) ?? '*', guarantee: guaranteedResources } }
    }),
    quota_configs: registryProto.messages(11, 'quota_configs').map(quotaConfigMessage => ({
      role: quotaConfigMessage.requiredText(1, 'role'),
      guarantees: amountsIn(quotaConfigMessage, 2, 'guarantees'),
      limits: amountsIn(quotaConfigMessage, 3, 'limits'),
    })),
    weights: registryProto.messages(6, 'weights').map(weightMessage => {
      const weightInfo = weightMessage.requiredMessage(1, 'info')
      return { info: { role: weightInfo.text(2) ?? '*', weight: weightInfo.required(weightInfo.double(1), 'weight') } }
    }),
    minimum_capabilities: registryProto
      .messages(10, 'minimum_capabilities')
      .map(capabilityMessage => ({ capability: capabilityMessage.requiredText(1, 'capability') })),
  }
}

const idIn = (parentMessage: ProtobufMessage, idFieldNumber: number) => ({
  value: parentMessage.requiredMessage(idFieldNumber, 'id').requiredText(1, 'value'),
})

const standingIn = (agentProto: ProtobufMessage, drainField: number, flagField: number): z.output<typeof state> => ({
  deactivated: (agentProto.varint(flagField) ?? 0n) !== 0n,
  drain_info: agentProto.message(drainField, 'drain_info') && {},
})

const machineIn = (idMessage: ProtobufMessage) => ({ hostname: idMessage.text(1) ?? '', ip: idMessage.text(2) ?? '' })

function windowIn(windowMessage: ProtobufMessage): MaintenanceWindow {
  const unavailabilityMessage = windowMessage.requiredMessage(2, 'unavailability')
  const durationMessage = unavailabilityMessage.message(2, 'duration')
  return {
    machine_ids: windowMessage.messages(1, 'machine_ids').map(machineIn),
    unavailability: {
      start: { nanoseconds: nanosecondsIn(unavailabilityMessage.requiredMessage(1, 'start')) },
      duration: durationMessage && { nanoseconds: nanosecondsIn(durationMessage) },
    },
  }
}

const nanosecondsIn = (time: ProtobufMessage): bigint => BigInt.asIntN(64, time.required(time.varint(1), 'nanoseconds'))

function lostIn(agent: ProtobufMessage): z.output<typeof lost> {
  const timeMessage = agent.requiredMessage(2, 'timestamp')
  return { id: idIn(agent, 1), timestamp: { nanoseconds: nanosecondsIn(timeMessage) }, ...standingIn(agent, 3, 4) }
}

const amountIn = (scalarProto: ProtobufMessage) => ({ value: scalarProto.required(scalarProto.double(1), 'value') })

/** Reads a map from resource names to amounts. Protobuf encodes a map as repeated messages of key and value. */
const amountsIn = (quotaConfigMessage: ProtobufMessage, fieldNumber: number, fieldName: string) =>
  Object.fromEntries(
    quotaConfigMessage
      .messages(fieldNumber, fieldName)
      .map(mapEntry => [mapEntry.text(1) ?? '', amountIn(mapEntry.requiredMessage(2, 'value'))] as const),
  )

export const toRegistrySummary = (registry: MesosRegistry): RegistrySummary => ({
  agents: registry.slaves.slaves.map(({ info: agentInfo, ...drainFields }) => ({
    id: agentInfo.id.value,
    hostname: agentInfo.hostname,
    ...toStanding(drainFields),
  })),
  unreachable: registry.unreachable.slaves.map(lostAgent),
  gone: registry.gone.slaves.map(lostAgent),
  quotas: [
    ...registry.quotas.map(({ info }) => oldQuota(info.role, info.guarantee)),
    ...registry.quota_configs.map(({ role, guarantees, limits }) => ({
      role,
      guarantees: amountsOf(guarantees),
      limits: amountsOf(limits),
    })),
  ],
  weights: registry.weights.map(({ info }) => info),
  maintenance: registry.schedules.flatMap(({ windows }) => windows.map(shownWindow)),
  machines: registry.machines.machines.map(({ info }) => ({ machine: nameOf(info.id), mode: info.mode ?? 'UP' })),
  minimumCapabilities: registry.minimum_capabilities.map(({ capability }) => capability),
})

const nameOf = ({ hostname, ip }: z.output<typeof machineId>): string => hostname || ip

const shownWindow = ({ machine_ids, unavailability: { start, duration } }: MaintenanceWindow) => ({
  machines: machine_ids.map(nameOf),
  from: formatNanoseconds(start),
  ...(duration && { for: Math.round(Number(duration.nanoseconds) / 1e9) }),
})

const formatNanoseconds = (timeInNanoseconds: z.output<typeof nanoseconds>): string =>
  new Date(Number(timeInNanoseconds.nanoseconds / 1_000_000n)).toISOString()

const lostAgent = ({ id, timestamp, ...drainFields }: z.output<typeof lost>): UnreachableOrGoneAgent => ({
  id: id.value,
  since: formatNanoseconds(timestamp),
  ...toStanding(drainFields),
})

const amountsOf = (scalarByResource: Readonly<Record<string, { readonly value: number }>> = {}): Quota['limits'] =>
  Object.fromEntries(Object.entries(scalarByResource).map(([resourceName, { value }]) => [resourceName, value]))

/**
 * Converts a quota from before quota v2 (Mesos 1.9), when a guarantee was also a limit (apache/mesos docs/quota.md).
 */
function oldQuota(role: string, guaranteedResources: z.output<typeof resources> = []): Quota {
  const amountByResource = Object.fromEntries(guaranteedResources.map(({ name, scalar }) => [name, scalar?.value ?? 0]))
  return { role, guarantees: amountByResource, limits: amountByResource }
}

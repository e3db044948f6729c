// What is reserved on a simulated agent at runtime, and the operator calls that change it. Pure.
// Rules: apache/mesos src/common/resources_utils.cpp (getResourceConversions, convertResourceFormat), src/master/http.cpp.
import { isObject, type Json, type JsonObject, listAt, numberAt, objectAt, sorted, textAt } from './json.ts'
import type { Amounts, Offer, Operation } from './lab-messages.ts'
import type { Agent, AgentInfo, Task } from './mesos-model.ts'

const reservingCalls = ['RESERVE_RESOURCES', 'CREATE_VOLUMES', 'DESTROY_VOLUMES', 'UNRESERVE_RESOURCES'] as const
export type ReservingCall = (typeof reservingCalls)[number]

export const isReserving = (type: string): type is ReservingCall => reservingCalls.some(call => call === type)

/** Refused as Mesos refuses: 400 for what makes no sense, 409 for what the agent doesn't have. */
export class NotPossible extends Error {
  readonly status: 400 | 409
  constructor(status: 400 | 409, message: string) {
    super(message)
    this.status = status
  }
}

/** What an operator call names: the agent and the resources. */
export function reservingRequest(type: ReservingCall, call: Json): { agent: string; resources: readonly JsonObject[] } {
  const of = objectAt(call, type.toLowerCase())
  const resources = listAt(of, type.endsWith('VOLUMES') ? 'volumes' : 'resources')
  return { agent: textAt(objectAt(of, 'agent_id'), 'value'), resources: resources.filter(isObject).map(asListed) }
}

/** What a framework does with an offer has the effect of this call. */
export function asOperatorCall(agentId: string, { type, resources }: Operation): [ReservingCall, Json] {
  const call = type === 'CREATE' || type === 'DESTROY' ? (`${type}_VOLUMES` as const) : (`${type}_RESOURCES` as const)
  return [call, { [call.toLowerCase()]: { agent_id: { value: agentId }, resources, volumes: resources } }]
}

type Offering = Pick<Agent, 'reserved'> & { readonly info: Pick<AgentInfo, 'id' | 'hostname' | keyof Amounts> }

/** A reservation is in use while a task runs whose id begins with one of its labels, as Marathon's do. */
export function offersOf({ info, reserved }: Offering, allTasks: readonly Task[]): readonly Offer[] {
  const tasks = allTasks.filter(({ agentId }) => agentId === info.id)
  const uses = ({ id }: Task, { reservation }: JsonObject) =>
    listAt(objectAt(reservation, 'labels'), 'labels').some(label => id.startsWith(`${textAt(label, 'value')}.`))
  const isInUse = (resource: JsonObject) => tasks.some(task => uses(task, resource))
  const withoutReservation = tasks.filter(task => !reserved.some(resource => uses(task, resource)))
  const held = reservedAmounts(reserved)
  // Mesos counts in thousandths.
  const left = (name: 'cpus' | 'mem') =>
    Math.round(withoutReservation.reduce((rest, task) => rest - task[name], info[name] - held[name]) * 1000) / 1000
  const unreserved = { cpus: left('cpus'), mem: left('mem'), disk: info.disk - held.disk }
  const free = Map.groupBy(
    reserved.filter(resource => !isInUse(resource)),
    resource => textAt(resource, 'role'),
  )
  const agent = { agentId: info.id, host: info.hostname }
  return [
    { ...agent, role: '', isForAnyRole: true, unreserved, reserved: [] },
    ...[...free].map(([role, held]) => ({ ...agent, role, unreserved: reservedAmounts([]), reserved: held })),
  ]
}

/** All reservations of the agent after the call. @throws NotPossible */
export function reservedAfter(
  reserved: readonly JsonObject[],
  type: ReservingCall,
  resources: readonly JsonObject[],
): readonly JsonObject[] {
  const wantsVolume = type.endsWith('VOLUMES')
  if (resources.some(each => 'persistence' in objectAt(each, 'disk') !== wantsVolume))
    throw new NotPossible(400, `Invalid ${type}: ${wantsVolume ? 'not a' : 'a'} persistent volume`)
  return resources.reduce((held, each) => change[type](held, each), reserved)
}

type Change = (held: readonly JsonObject[], each: JsonObject) => readonly JsonObject[]
const change: { readonly [C in ReservingCall]: Change } = {
  RESERVE_RESOURCES: (held, each) => plus(held, each),
  CREATE_VOLUMES: (held, each) => plus(minus(held, withoutVolume(each)), each),
  DESTROY_VOLUMES: (held, each) => plus(minus(held, each), withoutVolume(each)),
  UNRESERVE_RESOURCES: (held, each) => minus(held, each),
}

/** As answers list resources: the old fields beside the new ones (`ENDPOINT`), whichever of them came in. */
function asListed(resource: JsonObject): JsonObject {
  const { reservation, reservations: _, role: __, ...rest } = resource
  const old = isObject(reservation) ? [{ ...reservation, type: 'DYNAMIC', role: textAt(resource, 'role') }] : []
  const named = listAt(resource, 'reservations').filter(isObject)
  const [only, ...more] = named.length > 0 ? named : old
  if (only === undefined || more.length > 0 || textAt(only, 'type') !== 'DYNAMIC')
    throw new NotPossible(400, 'the lab knows resources with one dynamic reservation')
  const { role = '', type: _type, ...by } = only
  return { ...rest, role, reservation: by, reservations: [only] }
}

export const withoutVolume = ({ disk, ...rest }: JsonObject): JsonObject => {
  const source = objectAt(disk, 'source')
  return Object.keys(source).length > 0 ? { ...rest, disk: { source } } : rest
}

const amountOf = (resource: JsonObject): number => numberAt(objectAt(resource, 'scalar'), 'value')
const kindOf = ({ scalar: _, ...rest }: JsonObject): string => JSON.stringify(sorted(rest))

/** Volumes stay apart; everything else of one kind is one amount. */
function plus(held: readonly JsonObject[], more: JsonObject): readonly JsonObject[] {
  const same = held.find(each => kindOf(each) === kindOf(more))
  const value = amountOf(more) + (same ? amountOf(same) : 0)
  return [...held.filter(each => each !== same), { ...more, scalar: { value } }]
}

function minus(held: readonly JsonObject[], less: JsonObject): readonly JsonObject[] {
  const same = held.find(each => kindOf(each) === kindOf(less))
  const left = same ? amountOf(same) - amountOf(less) : -1
  if (left < 0) throw new NotPossible(409, `the agent does not have ${JSON.stringify(less)}`)
  return held.flatMap(each => (each === same ? (left === 0 ? [] : [{ ...each, scalar: { value: left } }]) : [each]))
}

/** `reserved_resources_full`. */
export const fullByRole = (reserved: readonly JsonObject[]): JsonObject =>
  Object.fromEntries(Map.groupBy(reserved, each => textAt(each, 'role')))

/** `reserved_resources`. */
export const summedByRole = (reserved: readonly JsonObject[]): JsonObject =>
  Object.fromEntries(
    [...Map.groupBy(reserved, each => textAt(each, 'role'))].map(([role, held]) => [role, reservedAmounts(held)]),
  )

/** Of one role, or of all: what `reserved_resources` sums up, and `unreserved_resources` lacks. */
export const reservedAmounts = (reserved: readonly JsonObject[]) => {
  const sum = (name: string) =>
    reserved.reduce((total, each) => total + (textAt(each, 'name') === name ? amountOf(each) : 0), 0)
  return { disk: sum('disk'), mem: sum('mem'), gpus: sum('gpus'), cpus: sum('cpus') }
}

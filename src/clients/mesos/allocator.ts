// Works out why Mesos' allocator offers a role too little, although the agents have room (apache/mesos
// master/allocator/mesos/hierarchical.cpp).

import { z } from 'zod'
import type { Problem } from '../../base/findings.ts'
import { formatShortList } from '../../base/text/format.ts'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'
import type { MesosAgentSummary, StateSummary } from './cluster-summary.ts'

const units = { cpus: 'CPUs', mem: 'MB of memory', disk: 'MB of disk', gpus: 'GPUs' } as const
const resourceNames = ['cpus', 'mem', 'disk', 'gpus'] as const
type ResourceName = (typeof resourceNames)[number]
type Quantities = { readonly [name in ResourceName]?: number | undefined }

const quantitiesSchema = z.object({ cpus: z.number(), mem: z.number(), disk: z.number(), gpus: z.number() }).partial()
const rolesSchema = z.object({
  roles: z.array(
    z.object({
      name: z.string(),
      frameworks: z.array(z.string()).default([]),
      resources: quantitiesSchema.default({}),
      quota: z
        .object({ guarantee: quantitiesSchema, limit: quantitiesSchema, consumed: quantitiesSchema })
        .partial()
        .default({}),
    }),
  ),
})

export interface RoleWithQuota {
  readonly name: string
  /** The ids of the frameworks that are subscribed to it, connected or not. */
  readonly frameworks: readonly string[]
  readonly guarantee: Quantities
  readonly limit: Quantities
  readonly consumed: Quantities
}

/** Before Mesos 1.9, a guarantee is a limit too, and has 0 for what it leaves open. @throws UnexpectedResponseError */
export async function fetchRoles(leader: HttpService): Promise<readonly RoleWithQuota[]> {
  const { roles } = await fetchLargeServiceJson(leader, '/roles', rolesSchema)
  return roles.map(({ name, frameworks, resources, quota: { guarantee = {}, limit, consumed = resources } }) => ({
    ...{ name, frameworks, guarantee, consumed },
    limit: limit ?? Object.fromEntries(Object.entries(guarantee).filter(([, amount]) => amount)),
  }))
}

/** Roles that at least one framework is subscribed to. @throws UnexpectedResponseError */
export const fetchSubscribedRoles = async (leader: HttpService): Promise<ReadonlySet<string>> =>
  new Set((await fetchRoles(leader)).flatMap(({ name, frameworks }) => (frameworks.length > 0 ? [name] : [])))

export interface OfferObstacle extends Problem {
  readonly kind: 'quota' | 'guarantee' | 'held'
  readonly suggestion: string
}

export interface OfferRequest {
  readonly frameworkId: string
  readonly role: string
  /** The roles whose resources it takes. `*` is for unreserved ones, and the default. */
  readonly acceptedRoles?: readonly string[] | undefined
  /** What one instance needs. */
  readonly needs: Quantities
}

/** Mesos counts in thousandths. */
const round = (amount: number): number => Math.round(amount * 1000) / 1000
const sum = (amounts: readonly number[]): number => round(amounts.reduce((total, amount) => total + amount, 0))

/** One resource that an instance needs. */
interface Need {
  readonly name: ResourceName
  readonly amount: number
}

/** A role or a framework that keeps some of a resource from the app. */
interface Taker {
  readonly name: string
  readonly amount: number
}

/** Returns an obstacle only if, by it alone, too little is left for one instance. */
export function findOfferObstacle(
  request: OfferRequest,
  roles: readonly RoleWithQuota[],
  summary: Pick<StateSummary, 'listAgents' | 'listOffers'>,
): OfferObstacle | undefined {
  const agents = summary.listAgents()
  const activeAgents = agents.filter(({ isDeactivated }) => !isDeactivated)
  const needs = listUnreservedNeeds(request, activeAgents)
  const { own = [], others = [] } = Object.groupBy(roles, ({ name }) =>
    `${request.role}/`.startsWith(`${name}/`) ? 'own' : 'others',
  )

  const reachedLimit = findReachedLimit(own, needs)
  if (reachedLimit) return reachedLimit

  for (const { name, amount } of needs) {
    if (name === 'gpus') continue
    const free = sumUnreservedFree(activeAgents, name)
    if (free < amount) continue
    const describeShare = (left: number): string =>
      `${round(free - Math.max(0, left))} of the ${free} free ${units[name]}`

    const getUnmet = ({ guarantee, consumed }: RoleWithQuota): number =>
      Math.max(0, (guarantee[name] ?? 0) - (consumed[name] ?? 0))
    const guarantees = others
      .filter(other => !other.name.includes('/'))
      .map((other): Taker => ({ name: other.name, amount: getUnmet(other) }))
    // Mesos counts the resources of deactivated agents towards the guarantees, although it offers them to nobody.
    const aboveGuarantees = subtractTakers(sumUnreservedFree(agents, name), guarantees)
    if (aboveGuarantees < amount && !own.some(role => getUnmet(role) >= amount))
      return {
        kind: 'guarantee',
        message: `Mesos keeps ${describeShare(aboveGuarantees)} back for the quota that is guaranteed to the role ${formatTakers(guarantees)}`,
        suggestion: `lower the guarantee of the role ${formatTakers(guarantees)} in Mesos, or add agents`,
      }

    const holders = summary
      .listOffers()
      .filter(({ id }) => id !== request.frameworkId)
      .map((other): Taker => ({ name: other.name, amount: other.offered[name] }))
    const unoffered = subtractTakers(free, holders)
    if (unoffered < amount)
      return {
        kind: 'held',
        message: `the framework ${formatTakers(holders)} holds ${describeShare(unoffered)} as offers, and does not answer them`,
        suggestion: `restart or stop the scheduler of ${formatTakers(holders)}, which gives its offers back`,
      }
  }
  return undefined
}

/** Leaves out what the instance can take from a reservation. Mesos offers that whatever the quotas are. */
function listUnreservedNeeds(
  { needs, acceptedRoles = ['*'] }: OfferRequest,
  agents: readonly MesosAgentSummary[],
): readonly Need[] {
  if (!acceptedRoles.includes('*')) return []

  const isReserved = ({ name, amount }: Need): boolean =>
    name !== 'gpus' &&
    agents.some(({ total, usage, reserved }) => {
      const accepted = sum(acceptedRoles.map(role => reserved[role]?.[name] ?? 0))
      return amount <= Math.min(accepted, round(total[name] - usage[name]))
    })
  return resourceNames
    .map((name): Need => ({ name, amount: round(needs[name] ?? 0) }))
    .filter(need => need.amount > 0 && !isReserved(need))
}

function findReachedLimit(ownRoles: readonly RoleWithQuota[], needs: readonly Need[]): OfferObstacle | undefined {
  for (const { name: role, limit, consumed } of ownRoles)
    for (const { name, amount } of needs) {
      const [most, used = 0] = [limit[name], consumed[name]]
      if (most === undefined || round(used + amount) <= most) continue
      return {
        kind: 'quota',
        message: `the role ${role} uses ${used} ${units[name]} of its quota of ${most}, and an instance needs ${amount}`,
        suggestion: `raise the quota of the role ${role} in Mesos, or scale down its other apps`,
      }
    }
  return undefined
}

function sumUnreservedFree(agents: readonly MesosAgentSummary[], name: Exclude<ResourceName, 'gpus'>): number {
  const getFree = ({ total, usage, reserved }: MesosAgentSummary): number =>
    total[name] - Math.max(usage[name], sum(Object.values(reserved).map(each => each[name])))
  return sum(agents.map(getFree))
}

const subtractTakers = (free: number, takers: readonly Taker[]): number =>
  round(free - sum(takers.map(({ amount }) => amount)))

function formatTakers(takers: readonly Taker[]): string {
  const largestFirst = takers.filter(({ amount }) => amount > 0).toSorted((a, b) => b.amount - a.amount)
  return formatShortList(largestFirst.map(({ name }) => name))
}

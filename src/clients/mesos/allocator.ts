// Works out why Mesos' allocator offers a role too little, although the agents have room (apache/mesos
// master/allocator/mesos/hierarchical.cpp).
import { z } from 'zod'
import { formatShortList } from '../../base/text/format.ts'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'
import type { StateSummary } from './cluster-summary.ts'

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

export interface OfferObstacle {
  readonly kind: 'quota' | 'guarantee' | 'held'
  readonly reason: string
  readonly remedy: string
}

export interface OfferRequest {
  readonly frameworkId: string
  readonly role: string
  /** What one instance needs. */
  readonly needs: Quantities
}

/** Mesos counts in thousandths. */
const round = (amount: number): number => Math.round(amount * 1000) / 1000
const sum = (amounts: readonly number[]): number => round(amounts.reduce((total, amount) => total + amount, 0))

/** Returns an obstacle only if, by it alone, too little is left for one instance. */
export function findOfferObstacle(
  { frameworkId, role, needs }: OfferRequest,
  roles: readonly RoleWithQuota[],
  summary: Pick<StateSummary, 'listAgents' | 'listOffers'>,
): OfferObstacle | undefined {
  const isOwn = ({ name }: RoleWithQuota) => `${role}/`.startsWith(`${name}/`)
  const needed = resourceNames.flatMap(name =>
    needs[name] ? [{ name, need: round(needs[name]), unit: units[name] }] : [],
  )
  for (const { name: owner, limit, consumed } of roles.filter(isOwn))
    for (const { name, need, unit } of needed) {
      const [most, used = 0] = [limit[name], consumed[name]]
      if (most === undefined || round(used + need) <= most) continue
      return {
        kind: 'quota',
        reason: `the role ${owner} uses ${used} ${unit} of its quota of ${most}, and an instance needs ${need}`,
        remedy: `raise the quota of the role ${owner} in Mesos, or scale down its other apps`,
      }
    }
  const agents = summary.listAgents().filter(({ isDeactivated }) => !isDeactivated)
  for (const { name, need, unit } of needed) {
    if (name === 'gpus') continue
    const reservedOn = ({ reserved }: (typeof agents)[number]) => sum(Object.values(reserved).map(each => each[name]))
    const free = sum(agents.map(agent => agent.total[name] - Math.max(agent.usage[name], reservedOn(agent))))
    const describeShare = (takers: readonly { readonly name: string; readonly amount: number }[]) => {
      const amount = Math.min(free, sum(takers.map(taker => taker.amount)))
      const names = takers.filter(taker => taker.amount > 0).toSorted((a, b) => b.amount - a.amount)
      return (
        need <= free &&
        round(free - amount) < need && {
          share: `${amount} of the ${free} free ${unit}`,
          names: formatShortList(names.map(taker => taker.name)),
        }
      )
    }
    const getUnmet = ({ guarantee, consumed }: RoleWithQuota) =>
      Math.max(0, (guarantee[name] ?? 0) - (consumed[name] ?? 0))
    const otherRoles = roles.filter(other => !isOwn(other) && !other.name.includes('/'))
    const guaranteed =
      !roles.some(own => isOwn(own) && getUnmet(own) >= need) &&
      describeShare(otherRoles.map(other => ({ name: other.name, amount: getUnmet(other) })))
    if (guaranteed)
      return {
        kind: 'guarantee',
        reason: `Mesos keeps ${guaranteed.share} back for the quota that is guaranteed to the role ${guaranteed.names}`,
        remedy: `lower the guarantee of the role ${guaranteed.names} in Mesos, or add agents`,
      }
    const otherFrameworks = summary.listOffers().filter(({ id }) => id !== frameworkId)
    const held = describeShare(otherFrameworks.map(other => ({ name: other.name, amount: other.offered[name] })))
    if (held)
      return {
        kind: 'held',
        reason: `the framework ${held.names} holds ${held.share} as offers, and does not answer them`,
        remedy: `restart or stop the scheduler of ${held.names}, which gives its offers back`,
      }
  }
  return undefined
}

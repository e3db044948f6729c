// Summarizes the cluster from the leading master's small endpoints: agents' resources, frameworks and roles.
import { z } from 'zod'
import { askBigJson, type Service } from '../http/service.ts'

const amounts = z.object({ cpus: z.number().default(0), mem: z.number().default(0), disk: z.number().default(0) })
const summary = z.object({
  slaves: z.array(
    z.object({
      hostname: z.string(),
      attributes: z.record(z.string(), z.unknown()).default({}),
      domain: z.unknown().optional(),
      resources: amounts,
      used_resources: amounts,
      reserved_resources: z.record(z.string(), amounts).default({}),
      deactivated: z.boolean().default(false),
    }),
  ),
  frameworks: z
    .array(z.object({ name: z.string(), active: z.boolean().default(true), connected: z.boolean().default(true) }))
    .default([]),
})

export type Amounts = z.output<typeof amounts>

export interface AgentInBrief {
  readonly hostname: string
  /** The names of the agent's attributes, except those that DC/OS sets. Includes `fault domain` if it has one. */
  readonly attributes: readonly string[]
  readonly has: Amounts
  readonly uses: Amounts
  /** The reserved resources, by role. */
  readonly reserved: Readonly<Record<string, Amounts>>
  /** True if an operator has stopped new tasks from being scheduled on the agent. */
  readonly deactivated: boolean
}

export interface ClusterInBrief {
  readonly agents: readonly AgentInBrief[]
  /** The names of registered frameworks whose scheduler is disconnected or takes no offers. */
  readonly lostFrameworks: readonly string[]
}

/** The attributes that DC/OS sets itself: for public agents and, since DC/OS 2.1, for the operating system. */
const byInstallation: readonly string[] = ['public_ip', 'os']

/**
 * Fetches `/state-summary`, which is small because it counts tasks instead of listing them.
 * @throws UnexpectedAnswer
 */
export async function clusterInBrief(leader: Service): Promise<ClusterInBrief> {
  const { slaves, frameworks } = await askBigJson(leader, '/state-summary', summary)
  return {
    agents: slaves.map(
      ({ hostname, attributes, domain, resources: has, used_resources: uses, reserved_resources, deactivated }) => ({
        hostname,
        attributes: [
          ...Object.keys(attributes).filter(name => !byInstallation.includes(name)),
          ...(domain === undefined ? [] : ['fault domain']),
        ],
        has,
        uses,
        reserved: reserved_resources,
        deactivated,
      }),
    ),
    lostFrameworks: frameworks.flatMap(({ name, active, connected }) => (active && connected ? [] : [name])),
  }
}

const roles = z.object({ roles: z.array(z.object({ name: z.string(), frameworks: z.array(z.string()).default([]) })) })

/** Roles that at least one framework is subscribed to, connected or not. @throws UnexpectedAnswer */
export async function rolesWithFramework(leader: Service): Promise<ReadonlySet<string>> {
  const { roles: all } = await askBigJson(leader, '/roles', roles)
  return new Set(all.flatMap(({ name, frameworks }) => (frameworks.length > 0 ? [name] : [])))
}

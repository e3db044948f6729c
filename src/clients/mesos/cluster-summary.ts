// Summarizes the cluster from the leading master's small endpoints: agents' resources and frameworks.
import { z } from 'zod'
import { type HttpService, parseJsonResponse } from '../http/service.ts'

const amountsSchema = z.object({ cpus: z.number().default(0), mem: z.number().default(0), disk: z.number().default(0) })
const taskCount = z.number().default(0)
const frameworksSchema = z
  .array(
    z.object({
      id: z.string().default(''),
      name: z.string(),
      active: z.boolean().default(true),
      connected: z.boolean().default(true),
      offered_resources: amountsSchema.prefault({}),
      TASK_RUNNING: taskCount,
      TASK_KILLING: taskCount,
    }),
  )
  .default([])
const summarySchema = z.object({
  slaves: z.array(
    z.object({
      hostname: z.string(),
      attributes: z.record(z.string(), z.unknown()).default({}),
      domain: z.unknown().optional(),
      resources: amountsSchema,
      used_resources: amountsSchema,
      reserved_resources: z.record(z.string(), amountsSchema).default({}),
      deactivated: z.boolean().default(false),
    }),
  ),
})

export type ResourceAmounts = z.output<typeof amountsSchema>

export interface MesosAgentSummary {
  readonly hostname: string
  /** The names of the agent's attributes, except those that DC/OS sets. Includes `fault domain` if it has one. */
  readonly attributeNames: readonly string[]
  readonly total: ResourceAmounts
  readonly usage: ResourceAmounts
  /** The reserved resources, by role. */
  readonly reserved: Readonly<Record<string, ResourceAmounts>>
  /** True if an operator has stopped new tasks from being scheduled on the agent. */
  readonly isDeactivated: boolean
}

/** The attributes that DC/OS sets itself: for public agents and, since DC/OS 2.1, for the operating system. */
const builtInAttributes: readonly string[] = ['public_ip', 'os']

/** The answer of `/state-summary`, parsed as far as it is needed. All throw UnexpectedResponseError. */
export interface StateSummary {
  listAgents(): readonly MesosAgentSummary[]
  listFrameworks(): readonly FrameworkConnection[]
  /** What each framework has been offered, and has not answered yet. */
  listOffers(): readonly { readonly id: string; readonly name: string; readonly offered: ResourceAmounts }[]
}

/** It is small beside `/state`, because it counts tasks instead of listing them. */
export async function fetchStateSummary(leader: HttpService): Promise<StateSummary> {
  const path = '/state-summary'
  const response = await leader.request({ path, isLarge: true })
  const parse = <T>(schema: z.ZodType<T>): T => parseJsonResponse(leader, path, response, schema)
  return {
    listAgents: () =>
      parse(summarySchema).slaves.map(
        ({
          hostname,
          attributes,
          domain,
          resources: total,
          used_resources: usage,
          reserved_resources,
          deactivated,
        }) => ({
          hostname,
          attributeNames: [
            ...Object.keys(attributes).filter(attributeName => !builtInAttributes.includes(attributeName)),
            ...(domain === undefined ? [] : ['fault domain']),
          ],
          total,
          usage,
          reserved: reserved_resources,
          isDeactivated: deactivated,
        }),
      ),
    listOffers: () =>
      parse(z.object({ frameworks: frameworksSchema })).frameworks.map(({ id, name, offered_resources: offered }) => ({
        id,
        name,
        offered,
      })),
    listFrameworks: () =>
      parse(z.object({ frameworks: frameworksSchema })).frameworks.map(
        ({ id, name, active, connected, TASK_RUNNING: running, TASK_KILLING: killing }) => ({
          id,
          name,
          canLaunchTasks: active && connected,
          runningTasks: running + killing,
        }),
      ),
  }
}

export interface FrameworkConnection {
  readonly id: string
  readonly name: string
  /** False if its scheduler is disconnected or takes no offers. */
  readonly canLaunchTasks: boolean
  readonly runningTasks: number
}

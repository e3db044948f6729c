// Reads what one instance of an app or pod asks of Mesos.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'
import { fetchPodStatuses } from './pods.ts'

const amount = z.number().default(0)
const needsSchema = z.object({ cpus: amount, mem: amount, disk: amount, gpus: amount })
const rolesSchema = z
  .array(z.string())
  .nullish()
  .transform(roles => (roles?.length ? roles : undefined))
const appSchema = needsSchema.extend({
  id: z.string(),
  role: z.string().optional(),
  acceptedResourceRoles: rolesSchema,
  instances: amount,
  tasksRunning: amount,
  tasksStaged: amount,
})
const podSchema = z.object({
  role: z.string().optional(),
  scheduling: z.object({ placement: z.object({ acceptedResourceRoles: rolesSchema }).optional() }).optional(),
  executorResources: needsSchema.optional(),
  containers: z.array(z.object({ resources: needsSchema.optional() })),
})

export interface InstanceNeeds {
  readonly id: string
  /** Undefined before Marathon 1.9, which has one role for all. */
  readonly role: string | undefined
  /** Undefined if it names none. */
  readonly acceptedRoles: readonly string[] | undefined
  readonly needs: z.output<typeof needsSchema>
  /** True if fewer instances run or start than are wanted. */
  readonly lacksInstances: boolean
}

/** @throws UnexpectedResponseError */
export async function fetchInstanceNeeds(marathon: HttpService): Promise<readonly InstanceNeeds[]> {
  const [{ apps }, pods] = await Promise.all([
    fetchLargeServiceJson(marathon, '/v2/apps?embed=apps.counts', z.object({ apps: z.array(appSchema) })),
    fetchPodStatuses(marathon),
  ])
  return [
    ...apps.map(
      ({ id, role, acceptedResourceRoles: acceptedRoles, instances, tasksRunning, tasksStaged, ...needs }) => ({
        ...{ id, role, acceptedRoles, needs },
        lacksInstances: tasksRunning + tasksStaged < instances,
      }),
    ),
    ...pods.map(({ id, definition, runningCount, desiredCount }) => {
      const { role, scheduling, executorResources, containers } = podSchema.parse(definition)
      const parts = [executorResources, ...containers.map(({ resources }) => resources)]
      const add = (name: keyof InstanceNeeds['needs']) => parts.reduce((total, part) => total + (part?.[name] ?? 0), 0)
      const needs = { cpus: add('cpus'), mem: add('mem'), disk: add('disk'), gpus: add('gpus') }
      const acceptedRoles = scheduling?.placement?.acceptedResourceRoles
      return { id, role, acceptedRoles, needs, lacksInstances: runningCount < desiredCount }
    }),
  ]
}

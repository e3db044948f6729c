// Reads from the definition of an app or pod how its tasks are checked, and how long they may take to end.
import { z } from 'zod'

const checkedSchema = z.object({
  healthChecks: z.array(z.object({ protocol: z.string().optional() })).default([]),
  readinessChecks: z.array(z.unknown()).default([]),
  check: z.object({ exec: z.unknown().optional() }).nullish(),
  taskKillGracePeriodSeconds: z.number().nullish(),
  // The same of a pod, which has no readiness checks.
  containers: z
    .array(
      z.object({
        healthCheck: z.unknown().optional(),
        check: z.object({ exec: z.unknown().optional() }).nullish(),
        lifecycle: z.object({ killGracePeriodSeconds: z.number().optional() }).optional(),
      }),
    )
    .default([]),
})

/** Mesos runs the other protocols, and reports their results with the task. */
const protocolsOfMarathon: readonly (string | undefined)[] = ['HTTP', 'HTTPS', 'TCP']

export interface AppChecks {
  /** A health check, or a `check` that runs a command. */
  readonly hasHealthCheck: boolean
  /** Marathon runs one of the health checks itself. */
  readonly isCheckedByMarathon: boolean
  readonly hasReadinessCheck: boolean
  /** The time between SIGTERM and SIGKILL, or 0 if the definition leaves that to Mesos. */
  readonly graceSeconds: number
}

export function readAppChecks(definition: object | undefined): AppChecks {
  const { healthChecks, readinessChecks, check, taskKillGracePeriodSeconds, containers } =
    checkedSchema.safeParse(definition).data ?? checkedSchema.parse({})
  const hasCheckedContainer = containers.some(container => container.healthCheck || container.check?.exec)
  const containerGraces = containers.map(({ lifecycle }) => lifecycle?.killGracePeriodSeconds ?? 0)
  return {
    hasHealthCheck: healthChecks.length > 0 || Boolean(check?.exec) || hasCheckedContainer,
    isCheckedByMarathon: healthChecks.some(({ protocol }) => protocolsOfMarathon.includes(protocol)),
    hasReadinessCheck: readinessChecks.length > 0,
    graceSeconds: Math.max(taskKillGracePeriodSeconds ?? 0, ...containerGraces),
  }
}

// Builds the requests of a task's readiness checks, which Marathon itself sends only during a deployment.
// Source: mesosphere/marathon ReadinessCheckExecutor.scala and NetworkInfo.scala.
import { z } from 'zod'
import type { AppTask } from './app-tasks.ts'

const mappingsSchema = z
  .array(z.object({ name: z.string().optional(), containerPort: z.int().default(0), hostPort: z.int().nullish() }))
  .nullish()

const appSchema = z.object({
  readinessChecks: z.array(
    z.object({
      protocol: z.enum(['HTTP', 'HTTPS']).default('HTTP'),
      path: z.string().default('/'),
      portName: z.string().default('http-api'),
      timeoutSeconds: z.number().default(10),
      httpStatusCodesForReady: z.array(z.int()).default([200]),
    }),
  ),
  portDefinitions: z.array(z.object({ name: z.string().optional() })).default([]),
  container: z.object({ portMappings: mappingsSchema }).nullish(),
})
type App = z.output<typeof appSchema>

export interface ReadinessRequest {
  readonly url: string
  readonly timeoutSeconds: number
  readonly readyStatuses: readonly number[]
}

/** Returns undefined if one of the checks has no address at this task. */
export function listReadinessRequests(definition: object, task: AppTask): readonly ReadinessRequest[] | undefined {
  const app = appSchema.safeParse(definition).data
  if (!app) return undefined

  const requests: ReadinessRequest[] = []
  for (const { protocol, path, portName, timeoutSeconds, httpStatusCodesForReady } of app.readinessChecks) {
    const { host = '', port } = findEndpoint(app, task, portName) ?? {}
    // Any other host or path could send the request to another machine, as in `a1:80@elsewhere`.
    if (port === undefined || !/^[\w.:-]+$/.test(host) || !path.startsWith('/')) return undefined
    const url = URL.parse(`${protocol.toLowerCase()}://${host.includes(':') ? `[${host}]` : host}:${port}${path}`)
    if (!url) return undefined
    requests.push({ url: url.href, timeoutSeconds, readyStatuses: httpStatusCodesForReady })
  }
  return requests
}

/** A task lists only its ports on the host, in the order of the definition. */
function findEndpoint({ container, portDefinitions }: App, task: AppTask, portName: string) {
  const mappings = container?.portMappings ?? []
  const mapping = mappings.find(({ name }) => name === portName)
  if (!mapping) return { host: task.host, port: task.ports[portDefinitions.findIndex(({ name }) => name === portName)] }

  const onHost = mappings.filter(({ hostPort }) => typeof hostPort === 'number')
  if (onHost.includes(mapping)) return { host: task.host, port: task.ports[onHost.indexOf(mapping)] }
  return { host: task.ipAddresses[0]?.ipAddress, port: mapping.containerPort }
}

// Asks an agent itself for its id and tasks, which it knows even while there is no master. Read-only.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

const tasksSchema = z.array(z.object({ id: z.string() })).default([])

const stateSchema = z.object({
  id: z.string().optional(),
  frameworks: z
    .array(
      z.object({
        id: z.string(),
        name: z.string(),
        executors: z.array(z.object({ tasks: tasksSchema, queued_tasks: tasksSchema })),
      }),
    )
    .default([]),
})

export interface AgentTask {
  readonly id: string
  readonly framework: { readonly id: string; readonly name: string }
}

/**
 * Returns the agent's id, which is undefined if it has never registered, and its tasks that have not ended.
 * @throws UnexpectedResponseError
 */
export async function fetchAgentTasks(
  agent: HttpService,
): Promise<{ readonly id: string | undefined; readonly tasks: readonly AgentTask[] }> {
  const { id, frameworks } = await fetchLargeServiceJson(agent, '/state', stateSchema)
  return {
    id: id || undefined,
    tasks: frameworks.flatMap(({ executors, ...framework }) =>
      executors.flatMap(({ tasks, queued_tasks: queued }) =>
        [...tasks, ...queued].map(task => ({ ...task, framework })),
      ),
    ),
  }
}

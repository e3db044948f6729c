// The tasks that the leading master lists, with their agents and frameworks. Read-only.
import { z } from 'zod'
import { getTaskOutcome } from '../../plan/facts/tasks.ts'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

const responseSchema = z.object({
  frameworks: z.array(
    z.object({
      id: z.string(),
      name: z.string(),
      connected: z.boolean(),
      tasks: z.array(z.object({ id: z.string(), slave_id: z.string(), state: z.string() })).default([]),
    }),
  ),
})

export interface MesosTask {
  readonly id: string
  /** The id of the agent that runs the task. */
  readonly agent: string
  /** True if the task has ended. Mesos lists it until its framework has acknowledged that. */
  readonly hasEnded: boolean
  /** Set while it is staging or starting, or is being killed. */
  readonly isNotRunning?: true
  readonly framework: { readonly id: string; readonly name: string; readonly connected: boolean }
}

/** Returns all tasks, except those on unreachable agents. @throws UnexpectedResponseError */
export async function fetchMesosTasks(master: HttpService): Promise<readonly MesosTask[]> {
  const { frameworks } = await fetchLargeServiceJson(master, '/frameworks', responseSchema)
  return frameworks.flatMap(({ tasks, ...framework }) =>
    tasks.map(({ id, slave_id: agentId, state }) => ({
      id,
      agent: agentId,
      hasEnded: getTaskOutcome({ state }) !== 'running',
      ...(state !== 'TASK_RUNNING' && { isNotRunning: true as const }),
      framework,
    })),
  )
}

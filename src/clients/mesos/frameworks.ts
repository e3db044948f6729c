// Lists the leading master's current and removed frameworks. Read-only.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

const frameworkSchema = z.object({
  id: z.string(),
  name: z.string(),
  active: z.boolean(),
  connected: z.boolean(),
  /** Set for a framework with a single role. Other frameworks have `roles`. */
  role: z.string().optional(),
  roles: z.array(z.string()).optional(),
  unregistered_time: z.number().default(0),
  tasks: z.array(z.unknown()).default([]),
  /** Unreachable tasks may come back with their agent. */
  unreachable_tasks: z.array(z.unknown()).default([]),
})
const responseSchema = z.object({
  frameworks: z.array(frameworkSchema),
  /** The frameworks removed since this master became the leader. The next leader will not know them. */
  completed_frameworks: z.array(frameworkSchema).default([]),
})

export interface MesosFramework {
  readonly id: string
  readonly name: string
  /** `inactive` means that Mesos is waiting for the framework's scheduler, or makes it no offers. */
  readonly state: 'registered' | 'inactive' | 'removed'
  readonly isConnected: boolean
  readonly roles: readonly string[]
  readonly tasks: number
  /** The time of removal in ISO 8601, or null if the framework was not removed. */
  readonly removedAt: string | null
}

/**
 * Fetches the current and the removed frameworks from the leading master.
 * @throws UnexpectedResponseError
 */
export async function fetchFrameworks(master: HttpService): Promise<readonly MesosFramework[]> {
  const { frameworks, completed_frameworks: removedFrameworks } = await fetchLargeServiceJson(
    master,
    '/frameworks',
    responseSchema,
  )
  return [
    ...frameworks.map(entry => toFramework(entry, entry.connected && entry.active ? 'registered' : 'inactive')),
    ...removedFrameworks.map(removedFramework => toFramework(removedFramework, 'removed')),
  ]
}

function toFramework(framework: z.output<typeof frameworkSchema>, state: MesosFramework['state']): MesosFramework {
  const { id, name, role, connected, roles, tasks, unregistered_time: removedAtSeconds } = framework
  return {
    id,
    name,
    state,
    isConnected: connected,
    roles: roles ?? (role === undefined ? [] : [role]),
    tasks: state === 'removed' ? 0 : tasks.length + framework.unreachable_tasks.length,
    removedAt: state === 'removed' && removedAtSeconds > 0 ? new Date(removedAtSeconds * 1000).toISOString() : null,
  }
}

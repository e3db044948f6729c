// Lists the leading master's current and removed frameworks. Read-only.
import { z } from 'zod'
import { askBigJson, type Service } from '../http/service.ts'

const framework = z.object({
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
const answer = z.object({
  frameworks: z.array(framework),
  /** The frameworks removed since this master became the leader. The next leader will not know them. */
  completed_frameworks: z.array(framework).default([]),
})

export interface MesosFramework {
  readonly id: string
  readonly name: string
  /** `inactive` means that Mesos is waiting for the framework's scheduler, or makes it no offers. */
  readonly is: 'registered' | 'inactive' | 'removed'
  readonly connected: boolean
  readonly roles: readonly string[]
  readonly tasks: number
  /** The time of removal in ISO 8601, or null if the framework was not removed. */
  readonly removedAt: string | null
}

/** @throws UnexpectedAnswer */
export async function frameworksOf(master: Service): Promise<readonly MesosFramework[]> {
  const { frameworks, completed_frameworks: removed } = await askBigJson(master, '/frameworks', answer)
  return [
    ...frameworks.map(each => inShort(each, each.connected && each.active ? 'registered' : 'inactive')),
    ...removed.map(each => inShort(each, 'removed')),
  ]
}

function inShort(found: z.output<typeof framework>, is: MesosFramework['is']): MesosFramework {
  const { id, name, role, connected, roles, tasks, unregistered_time: seconds } = found
  return {
    id,
    name,
    is,
    connected,
    roles: roles ?? (role === undefined ? [] : [role]),
    tasks: is === 'removed' ? 0 : tasks.length + found.unreachable_tasks.length,
    removedAt: is === 'removed' && seconds > 0 ? new Date(seconds * 1000).toISOString() : null,
  }
}

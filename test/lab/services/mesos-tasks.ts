// The life of a task on simulated Mesos, where no process runs.
import { randomUUID } from 'node:crypto'
import type { Launch } from './lab-messages.ts'
import type { Task } from './mesos-model.ts'

const now = (): number => Date.now() / 1000

export function startTask(launch: Launch, place: Pick<Task, 'frameworkId' | 'role' | 'address'>): Task {
  const { taskId, name, agentId, cpus, mem, gpus, failsAfter, checkedAfter, endsAfterKill } = launch
  return {
    ...place,
    id: taskId,
    name,
    agentId,
    state: 'TASK_RUNNING',
    cpus,
    mem,
    gpus,
    containerId: randomUUID(),
    startingAt: now(),
    runningAt: now(),
    ...(failsAfter !== undefined && { failsAt: now() + failsAfter }),
    ...(checkedAfter !== undefined && { healthyAt: now() + checkedAfter }),
    ...(endsAfterKill !== undefined && { endsAfterKill }),
    executorPid: 4711,
    statusUuid: Buffer.from(randomUUID().replaceAll('-', ''), 'hex').toString('base64'),
  }
}

/** A second kill changes nothing. */
export const beginKill = (task: Task): Task => ({ killedAt: now(), ...task, state: 'TASK_KILLING' })

/** Returns the state in which the task ends now, or undefined if it lives on. */
export function findDueEnd({ killedAt, endsAfterKill = 0, failsAt }: Task): string | undefined {
  if (killedAt !== undefined) return killedAt + endsAfterKill <= now() ? 'TASK_KILLED' : undefined
  return failsAt !== undefined && failsAt <= now() ? 'TASK_FAILED' : undefined
}

// Asks tasks whether they are ready, from the master on which Marathon would ask them.

import { readScript } from '../../../base/shell/script.ts'
import { readAppChecks } from '../../../clients/marathon/app-checks.ts'
import { type AppTask, fetchAppTasks } from '../../../clients/marathon/app-tasks.ts'
import { listReadinessRequests, type ReadinessRequest } from '../../../clients/marathon/readiness-checks.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import type { Service } from '../../../plan/facts/services.ts'
import { steadySeconds } from '../../../plan/facts/task-ledger.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { findMarathonLeader } from './marathon.ts'

export const askReadinessScript = readScript(import.meta, 'scripts/ask-readiness.sh')

const maxRequestsAtOnce = 64
/** A gate's poll has a minute. */
const maxTimeoutSeconds = 30

interface TaskToAsk {
  readonly task: AppTask
  readonly definition: object
}

export const hasReadinessCheck = ({ definition }: Service): boolean => readAppChecks(definition).hasReadinessCheck

/**
 * Asks the oldest instance of each app, and returns by the app's id whether it is ready. If not, a firewall may be in
 * the way, and a run would wait in vain for a replacement. An app has no entry if its instance may still be starting.
 */
export async function tryReadinessChecks(
  ctx: ClusterContext,
  services: readonly Service[],
): Promise<ReadonlyMap<string, boolean>> {
  const apps = services.filter(service => !service.isIgnored && hasReadinessCheck(service))
  if (apps.length === 0) return new Map()

  const { node: master, marathon } = await findMarathonLeader(ctx)
  const appTasks = await fetchAppTasks(marathon)
  const getStartMs = ({ startedAt }: AppTask): number => Date.parse(startedAt ?? '')
  const questions = apps.flatMap(({ name, instances, definition = {} }) => {
    const tasks = instances.flatMap(({ taskId, mayServe }) => (mayServe && appTasks.get(taskId)) || [])
    const [task] = tasks.toSorted((a, b) => getStartMs(a) - getStartMs(b))
    return task ? { name, task, definition } : []
  })

  const readyIds = await findReadyTasks(ctx, master, questions)
  const isSteady = (task: AppTask): boolean => Date.now() - getStartMs(task) >= steadySeconds * 1000
  const answered = questions.filter(({ task }) => readyIds.has(task.id) || isSteady(task))
  return new Map(answered.map(({ name, task }) => [name, readyIds.has(task.id)]))
}

/** Returns the ids of the tasks that pass all readiness checks of their apps. @throws if the master does not answer */
export async function findReadyTasks(
  ctx: ClusterContext,
  master: NodeName,
  tasks: readonly TaskToAsk[],
): Promise<ReadonlySet<string>> {
  const requestsById = new Map(tasks.map(({ task, definition }) => [task.id, listReadinessRequests(definition, task)]))
  const requests = [...requestsById.values()].flatMap(own => own ?? [])

  const passed = new Set<ReadinessRequest>()
  for (let start = 0; start < requests.length; start += maxRequestsAtOnce)
    for (const request of await listPassed(ctx, master, requests.slice(start, start + maxRequestsAtOnce)))
      passed.add(request)

  return new Set(requestsById.keys().filter(id => requestsById.get(id)?.every(request => passed.has(request))))
}

async function listPassed(ctx: ClusterContext, master: NodeName, requests: readonly ReadinessRequest[]) {
  // In curl's configuration a backslash escapes. A URL has no other character that would need it.
  const args = requests.flatMap(({ url, timeoutSeconds }) => [
    String(Math.min(Math.max(timeoutSeconds, 1), maxTimeoutSeconds)),
    url.replaceAll('\\', '%5C'),
  ])
  const options = { runAs: 'login', args, timeoutMs: (maxTimeoutSeconds + 15) * 1000 } as const
  const output = await runScriptOrThrow(
    await ctx.hosts.host(master),
    'asking readiness checks',
    askReadinessScript,
    options,
  )

  const lines = new Set(output.split('\n'))
  return requests.filter(({ readyStatuses }, number) => readyStatuses.some(status => lines.has(`${number} ${status}`)))
}

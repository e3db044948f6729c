// Compares the tasks that must return, as a rollout has seen them, with those that serve now.

import { formatCount, formatShortList } from '../../base/text/format.ts'
import type { AwaitedTask } from '../types.ts'
import { sanitizeName } from '../values.ts'

export const nameAwaitedTask = ({ framework, id }: AwaitedTask): string => `task ${id} of ${framework}`

/** A task with a volume can be replaced only on its node, and any other anywhere. */
const getPlace = ({ framework, node, hasVolume }: AwaitedTask): string => `${hasVolume ? node : ''} ${framework}`

/**
 * Pairs each awaited task that has ended with a new one of its framework, on the same node if there is one. It does not matter how it has ended.
 * @param isExcused such a task is not missed, and takes a successor only if one is left over
 * @returns the `missing` tasks, and the `added` ones, which replace none
 */
export function matchAwaitedTasks(
  awaited: readonly AwaitedTask[],
  serving: readonly AwaitedTask[],
  isExcused: (task: AwaitedTask) => boolean,
): { readonly missing: readonly AwaitedTask[]; readonly added: readonly AwaitedTask[] } {
  const awaitedByName = new Map(awaited.map(task => [nameAwaitedTask(task), task]))
  const servingNames = new Set(serving.map(nameAwaitedTask))
  const successors = Map.groupBy(
    serving.filter(task => !awaitedByName.has(nameAwaitedTask(task))),
    getPlace,
  )
  const ended = [...awaitedByName].flatMap(([name, task]) => (servingNames.has(name) ? [] : task))
  const unpaired = ended.filter(task => {
    const candidates = successors.get(getPlace(task)) ?? []
    const sameNodeIndex = candidates.findIndex(({ node }) => node === task.node)
    return sameNodeIndex === -1 || !candidates.splice(sameNodeIndex, 1)
  })
  const missing = unpaired.filter(task => !isExcused(task) && !successors.get(getPlace(task))?.pop())
  for (const task of unpaired.filter(isExcused)) successors.get(getPlace(task))?.pop()
  return { missing, added: [...successors.values()].flat() }
}

/** Returns a text for each framework, such as `store lacks 2 tasks that ran on a1, a2`. */
export const describeMissingAwaitedTasks = (missing: readonly AwaitedTask[]): readonly string[] =>
  [...Map.groupBy(missing, ({ framework }) => framework)].map(
    ([framework, tasks]) =>
      `${sanitizeName(framework)} lacks ${formatCount(tasks.length, 'task')} that ran on ${formatShortList([...new Set(tasks.map(({ node }) => node))])}`,
  )

// Says for a plan how many tasks of each framework end.
import { formatCount, formatShortList } from '../../base/text/format.ts'
import { collapseNameRanges } from '../ranges.ts'
import type { NodeName } from '../types.ts'
import { sanitizeName } from '../values.ts'
import { compareNamesNaturally } from './ranks.ts'

interface RunningTask {
  readonly framework: { readonly name: string }
  readonly holds: string | undefined
}

/**
 * Returns a text for each framework, such as `store loses 3 of 3 tasks, on a1 to a3. They hold volumes`.
 * @param findNode returns the agent with which a task ends, or undefined if it keeps running
 */
export function describeTaskTotals<T extends RunningTask>(
  running: readonly T[],
  findNode: (task: T) => NodeName | undefined,
): ReadonlyMap<string, string> {
  const texts = [...Map.groupBy(running, ({ framework }) => framework.name)].flatMap(([name, tasks]) => {
    const ending = tasks.filter(task => findNode(task) !== undefined)
    if (ending.length === 0) return []
    const nodes = [...new Set(ending.flatMap(task => findNode(task) ?? []))].toSorted(compareNamesNaturally)
    const volumes = ending.filter(({ holds }) => holds === 'volume').length
    const holders = volumes < ending.length ? `${volumes || 'None'} of them` : volumes === 1 ? 'It' : 'They'
    const volumeText =
      ending.length === 1 && volumes === 0
        ? 'It holds no volume'
        : `${holders} ${volumes > 1 ? 'hold volumes' : 'holds a volume'}`
    const lossText = `loses ${ending.length} of ${formatCount(tasks.length, 'task')}, on ${formatShortList(collapseNameRanges(nodes))}`
    return [[name, `${sanitizeName(name)} ${lossText}. ${volumeText}`] as const]
  })
  return new Map(texts)
}

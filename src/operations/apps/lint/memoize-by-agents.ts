// Caches agent lookups, because thousands of apps make the same few queries.
import type { AgentCapacity } from '../../../clients/mesos/agent-offers.ts'

type Agents = readonly AgentCapacity[]

/** Memoizes `find`. The cache is cleared once its lists together exceed `maxItems` items. */
export function memoizePerAgentList<Question, Item>(
  maxItems: number,
  find: (question: Question, agents: Agents) => readonly Item[],
) {
  const known = new WeakMap<Agents, { lists: Map<string, readonly Item[]>; items: number }>()
  return (question: Question, agents: Agents): readonly Item[] => {
    const its = known.get(agents) ?? { lists: new Map(), items: 0 }
    known.set(agents, its)
    const key = JSON.stringify(question)
    const before = its.lists.get(key)
    if (before) return before
    const found = find(question, agents)
    its.items += found.length
    if (its.items > maxItems) {
      its.lists.clear()
      its.items = found.length
    }
    its.lists.set(key, found)
    return found
  }
}

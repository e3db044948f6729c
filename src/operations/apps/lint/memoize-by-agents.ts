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
    const cache = known.get(agents) ?? { lists: new Map(), items: 0 }
    known.set(agents, cache)
    const key = JSON.stringify(question)
    const before = cache.lists.get(key)
    if (before) return before
    const items = find(question, agents)
    cache.items += items.length
    if (cache.items > maxItems) {
      cache.lists.clear()
      cache.items = items.length
    }
    cache.lists.set(key, items)
    return items
  }
}

// Remembers lists of agents: thousands of apps ask the same few questions.
import type { AgentOffers } from '../../../clients/mesos/agent-offers.ts'

type Agents = readonly AgentOffers[]

/** Once all lists together have more than `most` items, it starts again. */
export function remembered<Question, Item>(
  most: number,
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
    if (its.items > most) {
      its.lists.clear()
      its.items = found.length
    }
    its.lists.set(key, found)
    return found
  }
}

// Matches names against an app's regular expression, with a timeout against catastrophic backtracking.
import { createContext, Script } from 'node:vm'
import { hasCode } from '../../../base/errors.ts'
import type { AgentOffers } from '../../../clients/mesos/agent-offers.ts'

const longestMs = 300
/** After this many expressions have timed out, no more are tried. */
const mostSlow = 5

interface Question {
  pattern: RegExp
  names: Iterable<string>
  found: Set<string>
}

// The match runs in its own VM context, because only that can be interrupted.
const question: Question = { pattern: /^/, names: [], found: new Set() }
const context = createContext(question)
const script = new Script('for (const name of names) if (pattern.test(name)) found.add(name)')

type Agents = readonly AgentOffers[]

const slowOn = new WeakMap<Agents, Set<string>>()

export const tookTooLong = (pattern: RegExp, agents: Agents): boolean =>
  slowOn.get(agents)?.has(pattern.source) ?? false

/** Returns the matching names, or undefined if this pattern timed out or too many others did. */
export function matching(pattern: RegExp, names: readonly string[], agents: Agents): ReadonlySet<string> | undefined {
  const slow = slowOn.get(agents) ?? new Set()
  if (slow.has(pattern.source) || slow.size >= mostSlow) return undefined
  const found = new Set<string>()
  Object.assign(question, { pattern, names: new Set(names), found })
  try {
    script.runInContext(context, { timeout: longestMs })
    return found
  } catch (thrown) {
    if (!hasCode(thrown, 'ERR_SCRIPT_EXECUTION_TIMEOUT')) throw thrown
    slowOn.set(agents, slow.add(pattern.source))
    return undefined
  }
}

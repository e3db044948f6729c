// Matches names against an app's regular expression, with a timeout against catastrophic backtracking.
import { createContext, Script } from 'node:vm'
import { hasErrorCode } from '../../../base/errors.ts'
import type { AgentCapacity } from '../../../clients/mesos/agent-offers.ts'

const matchTimeoutMs = 300
/** After this many expressions have timed out, no more are tried. */
const maxSlowPatterns = 5

interface MatchJob {
  pattern: RegExp
  names: Iterable<string>
  found: Set<string>
}

// The input and output of the current regex match. The match runs in its own VM context, because only that can be
// interrupted.
const job: MatchJob = { pattern: /^/, names: [], found: new Set() }
const context = createContext(job)
const script = new Script('for (const name of names) if (pattern.test(name)) found.add(name)')

type Agents = readonly AgentCapacity[]

const slowPatternsByAgents = new WeakMap<Agents, Set<string>>()

export const hasPatternTimedOut = (pattern: RegExp, agents: Agents): boolean =>
  slowPatternsByAgents.get(agents)?.has(pattern.source) ?? false

/** Returns the matching names, or undefined if this pattern timed out or too many others did. */
export function matchRegexWithTimeout(
  pattern: RegExp,
  names: readonly string[],
  agents: Agents,
): ReadonlySet<string> | undefined {
  const slow = slowPatternsByAgents.get(agents) ?? new Set()
  if (slow.has(pattern.source) || slow.size >= maxSlowPatterns) return undefined
  const found = new Set<string>()
  Object.assign(job, { pattern, names: new Set(names), found })
  try {
    script.runInContext(context, { timeout: matchTimeoutMs })
    return found
  } catch (error) {
    if (!hasErrorCode(error, 'ERR_SCRIPT_EXECUTION_TIMEOUT')) throw error
    slowPatternsByAgents.set(agents, slow.add(pattern.source))
    return undefined
  }
}

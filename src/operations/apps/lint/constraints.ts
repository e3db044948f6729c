// Decides which agents satisfy a constraint.

import { createContext, Script } from 'node:vm'
import { hasErrorCode } from '../../../base/errors.ts'
import type { AgentCapacity } from '../../../clients/mesos/agent-offers.ts'
import { hasTemplatePlaceholder } from './rule.ts'
import type { PlacementConstraint } from './workload.ts'

/** A constraint without its location in the definition. */
export type ConstraintWithoutLocation = Omit<PlacementConstraint, 'source'>

/**
 * Returns a predicate that tells whether one instance may run on an agent. A regex that takes too long matches no
 * agent.
 */
export function createConstraintFilter(
  constraint: ConstraintWithoutLocation,
  agents: readonly AgentCapacity[],
): (agent: AgentCapacity) => boolean {
  const { field, operator, value } = constraint
  if (!isKnownField(field) || [field, operator, value ?? ''].some(hasTemplatePlaceholder)) return () => true
  const getFieldValue = (agent: AgentCapacity) => getAgentHostnameOrAttribute(agent, field)
  switch (operator.toUpperCase()) {
    case 'LIKE':
    case 'UNLIKE': {
      const matchingValues = findMatchingValues(constraint, agents)
      const hasNotTimedOut = !hasConstraintRegexTimedOut(constraint, agents)
      const isLike = operator.toUpperCase() === 'LIKE'
      if (!matchingValues) return agent => hasNotTimedOut && (!isLike || getFieldValue(agent) !== undefined)
      return agent => matchingValues.has(getFieldValue(agent)) === isLike
    }
    case 'IS':
      return agent => getFieldValue(agent) === value
    case 'CLUSTER':
      return agent =>
        getFieldValue(agent) !== undefined && (value === undefined || value === '' || getFieldValue(agent) === value)
    default:
      return agent => getFieldValue(agent) !== undefined
  }
}

/**
 * True if agents can be checked against this constraint field. False for `@` fields other than `@hostname`: Mesos
 * doesn't list regions and zones among the attributes.
 */
const isKnownField = (field: string): boolean => !field.startsWith('@') || field === '@hostname'

export const isHostnameField = (field: string): boolean => field === 'hostname' || field === '@hostname'

export const getAgentHostnameOrAttribute = (agent: AgentCapacity, field: string): string | undefined =>
  isHostnameField(field) ? agent.hostname : agent.attributes[field]

/** Returns the agents' values that match the regex, or undefined if only Java knows its syntax or it took too long. */
function findMatchingValues(
  { field, value }: ConstraintWithoutLocation,
  agents: readonly AgentCapacity[],
): ReadonlySet<string | undefined> | undefined {
  const agentValues = agents.flatMap(agent => getAgentHostnameOrAttribute(agent, field) ?? [])
  const pattern = compilePattern(value)
  return pattern ? matchRegexWithTimeout(pattern, agentValues, agents) : undefined
}

const compilePattern = (regexText: string | undefined): RegExp | undefined => {
  if (regexText === undefined) return undefined
  try {
    return new RegExp(`^(?:${regexText})$`)
  } catch {
    return undefined
  }
}

export function hasConstraintRegexTimedOut(
  { operator, value }: ConstraintWithoutLocation,
  agents: readonly AgentCapacity[],
): boolean {
  const pattern = /LIKE$/i.test(operator) ? compilePattern(value) : undefined
  return pattern !== undefined && hasPatternTimedOut(pattern, agents)
}

/**
 * Returns how many distinct values of the constraint's field the instances need. GROUP_BY fills no group twice until it
 * has seen as many groups as it names (mesosphere/marathon Constraints.scala).
 */
export function countDistinctValuesNeeded({ field, operator, value }: PlacementConstraint, instances: number): number {
  if (!isKnownField(field)) return 0
  const numericValue = Number.parseInt(value ?? '', 10)
  switch (operator.toUpperCase()) {
    case 'UNIQUE':
      return instances
    case 'MAX_PER':
      return numericValue > 0 ? Math.ceil(instances / numericValue) : 1
    case 'GROUP_BY':
      return numericValue > 0 ? Math.min(instances, numericValue) : 1
    default:
      return 1
  }
}

/** The limit against catastrophic backtracking. */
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

const hasPatternTimedOut = (pattern: RegExp, agents: Agents): boolean =>
  slowPatternsByAgents.get(agents)?.has(pattern.source) ?? false

/** Returns the matching names, or undefined if this pattern timed out or too many others did. */
export function matchRegexWithTimeout(
  pattern: RegExp,
  agentValues: readonly string[],
  agents: Agents,
): ReadonlySet<string> | undefined {
  const timedOutPatterns = slowPatternsByAgents.get(agents) ?? new Set()
  if (timedOutPatterns.has(pattern.source) || timedOutPatterns.size >= maxSlowPatterns) return undefined
  const matchingValues = new Set<string>()
  Object.assign(job, { pattern, names: new Set(agentValues), found: matchingValues })
  try {
    script.runInContext(context, { timeout: matchTimeoutMs })
    return matchingValues
  } catch (error) {
    if (!hasErrorCode(error, 'ERR_SCRIPT_EXECUTION_TIMEOUT')) throw error
    slowPatternsByAgents.set(agents, timedOutPatterns.add(pattern.source))
    return undefined
  }
}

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
  if ([field, operator, value ?? ''].some(hasTemplatePlaceholder)) return () => true
  const getAgentValue = (agent: AgentCapacity) => getAgentHostnameOrAttribute(agent, field)
  switch (operator.toUpperCase()) {
    case 'LIKE':
    case 'UNLIKE': {
      const matchingAgentValues = findMatchingValues(constraint, agents)
      const hasNotTimedOut = !hasConstraintRegexTimedOut(constraint, agents)
      const isLike = operator.toUpperCase() === 'LIKE'
      if (!matchingAgentValues) return agent => hasNotTimedOut && (!isLike || getAgentValue(agent) !== undefined)
      return agent => matchingAgentValues.has(getAgentValue(agent)) === isLike
    }
    case 'IS':
      return agent => getAgentValue(agent) === value
    case 'CLUSTER':
      return agent =>
        getAgentValue(agent) !== undefined && (value === undefined || value === '' || getAgentValue(agent) === value)
    default:
      return agent => getAgentValue(agent) !== undefined
  }
}

export const isHostnameField = (fieldName: string): boolean => fieldName === 'hostname' || fieldName === '@hostname'

export const getAgentHostnameOrAttribute = (agent: AgentCapacity, constraintField: string): string | undefined =>
  isHostnameField(constraintField) ? agent.hostname : agent.attributes[constraintField]

/** Returns the agents' values that match the regex, or undefined if only Java knows its syntax or it took too long. */
function findMatchingValues(
  { field, value: regexText }: ConstraintWithoutLocation,
  agents: readonly AgentCapacity[],
): ReadonlySet<string | undefined> | undefined {
  const agentFieldValues = agents.flatMap(agent => getAgentHostnameOrAttribute(agent, field) ?? [])
  const constraintRegex = compilePattern(regexText)
  return constraintRegex ? matchRegexWithTimeout(constraintRegex, agentFieldValues, agents) : undefined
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
  const constraintRegex = /LIKE$/i.test(operator) ? compilePattern(value) : undefined
  return constraintRegex !== undefined && hasPatternTimedOut(constraintRegex, agents)
}

/**
 * Returns how many distinct values of the constraint's field the instances need. GROUP_BY fills no group twice until it
 * has seen as many groups as it names (mesosphere/marathon Constraints.scala).
 */
export function countDistinctValuesNeeded({ operator, value }: PlacementConstraint, instances: number): number {
  const constraintNumber = Number.parseInt(value ?? '', 10)
  switch (operator.toUpperCase()) {
    case 'UNIQUE':
      return instances
    case 'MAX_PER':
      return constraintNumber > 0 ? Math.ceil(instances / constraintNumber) : 1
    case 'GROUP_BY':
      return constraintNumber > 0 ? Math.min(instances, constraintNumber) : 1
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
  regex: RegExp,
  agentFieldValues: readonly string[],
  agents: Agents,
): ReadonlySet<string> | undefined {
  const timedOutPatternSources = slowPatternsByAgents.get(agents) ?? new Set()
  if (timedOutPatternSources.has(regex.source) || timedOutPatternSources.size >= maxSlowPatterns) return undefined
  const matchingValues = new Set<string>()
  Object.assign(job, { pattern: regex, names: new Set(agentFieldValues), found: matchingValues })
  try {
    script.runInContext(context, { timeout: matchTimeoutMs })
    return matchingValues
  } catch (error) {
    if (!hasErrorCode(error, 'ERR_SCRIPT_EXECUTION_TIMEOUT')) throw error
    slowPatternsByAgents.set(agents, timedOutPatternSources.add(regex.source))
    return undefined
  }
}

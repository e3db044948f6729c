// Decides which agents satisfy a constraint.
import type { AgentOffers } from '../../../clients/mesos/agent-offers.ts'
import { matching, tookTooLong } from './matching.ts'
import { isTemplate } from './rule.ts'
import type { Constraint } from './workload.ts'

/** A constraint without its location in the definition. */
export type PlainConstraint = Omit<Constraint, 'at'>

/**
 * Returns a predicate that tells whether one instance may run on an agent. A regex that takes too long matches no
 * agent.
 */
export function allowing(constraint: PlainConstraint, agents: readonly AgentOffers[]): (agent: AgentOffers) => boolean {
  const { field, operator, value } = constraint
  if (!isKnown(field) || [field, operator, value ?? ''].some(isTemplate)) return () => true
  const has = (agent: AgentOffers) => valueOn(agent, field)
  switch (operator.toUpperCase()) {
    case 'LIKE':
    case 'UNLIKE': {
      const matches = matchesOn(constraint, agents)
      const isPossible = !isTooSlow(constraint, agents)
      if (matches === undefined) return () => isPossible
      const like = operator.toUpperCase() === 'LIKE'
      return agent => matches.has(has(agent)) === like
    }
    case 'IS':
      return agent => has(agent) === value
    case 'CLUSTER':
      return agent => has(agent) !== undefined && (value === undefined || value === '' || has(agent) === value)
    default:
      return agent => has(agent) !== undefined
  }
}

/** False for `@` fields other than `@hostname`: Mesos doesn't list regions and zones among the attributes. */
const isKnown = (field: string): boolean => !field.startsWith('@') || field === '@hostname'

export const valueOn = (agent: AgentOffers, field: string): string | undefined =>
  ['hostname', '@hostname'].includes(field) ? agent.hostname : agent.attributes[field]

/** Returns the agents' values that match the regex, or undefined if matching took too long. */
function matchesOn(
  { field, value }: PlainConstraint,
  agents: readonly AgentOffers[],
): ReadonlySet<string | undefined> | undefined {
  const names = agents.flatMap(agent => valueOn(agent, field) ?? [])
  const pattern = patternOf(value)
  return pattern ? matching(pattern, names, agents) : new Set(names)
}

const patternOf = (value: string | undefined): RegExp | undefined => {
  if (value === undefined) return undefined
  try {
    return new RegExp(`^(?:${value})$`)
  } catch {
    return undefined
  }
}

export function isTooSlow({ operator, value }: PlainConstraint, agents: readonly AgentOffers[]): boolean {
  const pattern = /LIKE$/i.test(operator) ? patternOf(value) : undefined
  return pattern !== undefined && tookTooLong(pattern, agents)
}

/**
 * Returns how many distinct values of the constraint's field the instances need. GROUP_BY fills no group twice until it
 * has seen as many groups as it names (mesosphere/marathon Constraints.scala).
 */
export function valuesNeeded({ field, operator, value }: Constraint, instances: number): number {
  if (!isKnown(field)) return 0
  const number = Number.parseInt(value ?? '', 10)
  switch (operator.toUpperCase()) {
    case 'UNIQUE':
      return instances
    case 'MAX_PER':
      return number > 0 ? Math.ceil(instances / number) : 1
    case 'GROUP_BY':
      return number > 0 ? Math.min(instances, number) : 1
    default:
      return 1
  }
}

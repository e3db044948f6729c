// Evaluates a Match line of an SSH configuration. It runs no command.
import { matchesSshPatterns } from '../../../formats/ssh-patterns.ts'
import type { SshConfigLine } from './config-file.ts'

/** A block of which dcosctl can't tell whether it applies. */
export interface UndecidedBlock {
  readonly location: string
  /** Such as `Match exec`. */
  readonly condition: string
}

export type BlockApplies = boolean | UndecidedBlock

/** What is known about the connection when the line is read. */
export interface MatchFacts {
  readonly host: string
  readonly originalHost: string
  readonly user: string
  readonly getLocalUser: () => string
  /** Undefined if an undecided block may have set it. */
  readonly tag: string | undefined
  readonly isFinalPass: boolean
}

interface Criterion {
  readonly name: string
  readonly isNegated: boolean
  readonly patterns: string | undefined
}

/** A block with `exec` or an unknown criterion is undecided, unless another criterion rules it out. */
export function evaluateMatch(line: SshConfigLine, facts: MatchFacts): BlockApplies {
  const criteria = parseCriteria(line).map(criterion => ({ ...criterion, isMet: evaluateCriterion(criterion, facts) }))
  if (criteria.some(({ isMet, isNegated }) => isMet === isNegated)) return false
  const undecidedCriterion = criteria.find(({ isMet }) => isMet === undefined)
  return undecidedCriterion ? { location: line.location, condition: `Match ${undecidedCriterion.name}` } : true
}

/** True if the line makes ssh read the configuration a second time. */
export const requestsFinalPass = (line: SshConfigLine): boolean =>
  line.keyword === 'match' && parseCriteria(line).some(({ name, isNegated }) => name === 'final' && !isNegated)

function parseCriteria({ args }: SshConfigLine): readonly Criterion[] {
  const remainingArgs = args.filter(word => word !== '=')
  const criteria: Criterion[] = []
  for (let criterionWord = remainingArgs.shift(); criterionWord !== undefined; criterionWord = remainingArgs.shift()) {
    const [, negationMark, rawCriterionName = '', inlineValue] = /^(!?)([^=]*)(?:=(.*))?$/s.exec(criterionWord) ?? []
    const name = rawCriterionName.toLowerCase()
    const patterns = /^(all|canonical|final)$/.test(name) ? '' : inlineValue || remainingArgs.shift()?.replace(/^=/, '')
    criteria.push({ name, isNegated: negationMark === '!', patterns })
  }
  return criteria
}

function evaluateCriterion({ name, patterns }: Criterion, facts: MatchFacts): boolean | undefined {
  if (patterns === undefined) return undefined
  const matchesHost = (host: string) => matchesSshPatterns(patterns.toLowerCase().split(','), host.toLowerCase())
  const matchesPatterns = (userOrTag: string) => matchesSshPatterns(patterns.split(','), userOrTag)
  switch (name) {
    case 'all':
      return true
    case 'canonical':
    case 'final':
      return facts.isFinalPass
    case 'host':
      return matchesHost(facts.host)
    case 'originalhost':
      return matchesHost(facts.originalHost)
    case 'user':
      return matchesPatterns(facts.user)
    case 'localuser':
      return matchesPatterns(facts.getLocalUser())
    case 'tagged':
      return facts.tag === '' ? patterns === '' : facts.tag === undefined ? undefined : matchesPatterns(facts.tag)
    default:
      return undefined
  }
}

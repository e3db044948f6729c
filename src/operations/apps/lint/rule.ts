// Describes a rule. To add one, write it in `rules/` and list it in `rules/index.ts`.

import type { Severity } from '../../../base/severity.ts'
import type { LiveMarathon } from '../../../clients/marathon/live-settings.ts'
import type { LocatedValue } from '../../../clients/marathon/located-value.ts'
import type { AgentOffers } from '../../../clients/mesos/agent-offers.ts'
import type { Fix } from './fix.ts'
import type { Workload } from './workload.ts'

export interface RuleProblem {
  readonly at: LocatedValue
  readonly message: string
  /** Stands after an arrow, without a full stop. */
  readonly suggestion: string
  /** What `--fix` writes. Marathon must make the same app of it, or it would restart. */
  readonly fixes?: readonly Fix[]
}

/** For rules that find one thing at a time. */
export const oneProblem = (at: LocatedValue, message: string, suggestion: string): readonly RuleProblem[] => [
  { at, message, suggestion },
]

/** What people read about a rule. */
export interface Explained {
  readonly id: string
  /** `error`: Marathon refuses it, or it can't work. */
  readonly severity: Severity
  /** For people who see the rule for the first time. */
  readonly why: string
}

export interface LiveCluster extends LiveMarathon {
  readonly agents: readonly AgentOffers[]
}

export interface Rule extends Explained {
  /** `cluster` is undefined unless it was asked. */
  find(workload: Workload, cluster: LiveCluster | undefined): readonly RuleProblem[]
}

/** For rules that look at each container alone. */
export const everyContainer =
  (find: (container: Workload['containers'][number]) => readonly RuleProblem[]): Rule['find'] =>
  ({ containers }) =>
    containers.flatMap(find)

/** Placeholders of templates, which are filled in before Marathon sees them. */
export const isTemplate = (text: string): boolean =>
  /\$\{|\{\{|<[^<>]+>|%\w+%|@\w+@|\$[A-Z]|^\$\w+$|\$\([\w.]+\)|#\{|\(\([\w.-]+\)\)|__[A-Z_]{1,64}__/.test(text)

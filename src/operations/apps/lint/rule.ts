// Types and helpers for lint rules. To add a rule, write it in `rules/` and list it in `rules/index.ts`.

import type { Severity } from '../../../base/severity.ts'
import type { LiveMarathon } from '../../../clients/marathon/live-settings.ts'
import type { LocatedValue } from '../../../clients/marathon/located-value.ts'
import type { AgentOffers } from '../../../clients/mesos/agent-offers.ts'
import type { Fix } from './fix.ts'
import type { Workload } from './workload.ts'

export interface RuleProblem {
  readonly at: LocatedValue
  readonly message: string
  /** The suggested fix. It is printed after an arrow, so it has no full stop. */
  readonly suggestion: string
  /** The edits that `--fix` makes. Marathon must see the same app afterwards, or it would restart it. */
  readonly fixes?: readonly Fix[]
}

/** Wraps one problem in a list, for rules that find one at a time. */
export const oneProblem = (at: LocatedValue, message: string, suggestion: string): readonly RuleProblem[] => [
  { at, message, suggestion },
]

/** The user-facing description of a lint rule. */
export interface Explained {
  readonly id: string
  /** `error` means that Marathon refuses the definition, or that it can't work. */
  readonly severity: Severity
  /** An explanation of why the rule matters, written for a newcomer. */
  readonly why: string
}

export interface LiveCluster extends LiveMarathon {
  readonly agents: readonly AgentOffers[]
}

export interface Rule extends Explained {
  /** Returns the problems in one workload. `cluster` is only set with `--live`. */
  find(workload: Workload, cluster: LiveCluster | undefined): readonly RuleProblem[]
}

/** Builds a rule's `find` from a function that checks one container. */
export const everyContainer =
  (find: (container: Workload['containers'][number]) => readonly RuleProblem[]): Rule['find'] =>
  ({ containers }) =>
    containers.flatMap(find)

/** True if the text has a template placeholder, which is filled in before Marathon sees it. */
export const isTemplate = (text: string): boolean =>
  /\$\{|\{\{|<[^<>]+>|%\w+%|@\w+@|\$[A-Z]|^\$\w+$|\$\([\w.]+\)|#\{|\(\([\w.-]+\)\)|__[A-Z_]{1,64}__/.test(text)

// Types and helpers for lint rules. To add a rule, write it in `rules/` and list it in `rules/index.ts`.

import type { Problem, Severity } from '../../../base/findings.ts'
import type { DefinitionValueWithPath } from '../../../clients/marathon/definition-node.ts'
import type { MarathonAppsGroupsAndSettings } from '../../../clients/marathon/live-settings.ts'
import type { AgentCapacity } from '../../../clients/mesos/agent-offers.ts'
import type { LintFix } from './fix.ts'
import type { NormalizedAppOrPod } from './workload.ts'

export interface LintProblem extends Problem {
  readonly field: DefinitionValueWithPath
  /** The suggested fix. It is printed after an arrow, so it has no full stop. */
  readonly suggestion: string
  /** The edits that `--fix` makes. Marathon must see the same app afterwards, or it would restart it. */
  readonly fixes?: readonly LintFix[]
}

/** Wraps one problem in a list, for rules that find one at a time. */
export const singleLintProblem = (
  field: DefinitionValueWithPath,
  message: string,
  suggestion: string,
): readonly LintProblem[] => [{ field, message, suggestion }]

/** The user-facing description of a lint rule. */
export interface LintRuleInfo {
  readonly id: string
  /** `error` means that Marathon refuses the definition, or that it can't work. */
  readonly severity: Severity
  /** An explanation of why the rule matters, written for a newcomer. */
  readonly why: string
}

export interface LiveMarathonAndAgents extends MarathonAppsGroupsAndSettings {
  readonly agents: readonly AgentCapacity[]
}

export interface LintRule extends LintRuleInfo {
  /** Returns the problems in one workload. `liveCluster` is only set with `--live`. */
  find(appOrPod: NormalizedAppOrPod, liveCluster: LiveMarathonAndAgents | undefined): readonly LintProblem[]
}

/** Builds a rule's `find` from a function that checks one container. */
export const lintEachContainer =
  (findProblems: (container: NormalizedAppOrPod['containers'][number]) => readonly LintProblem[]): LintRule['find'] =>
  ({ containers }) =>
    containers.flatMap(findProblems)

/** True if the text has a template placeholder, which is filled in before Marathon sees it. */
export const hasTemplatePlaceholder = (text: string): boolean =>
  /\$\{|\{\{|<[^<>]+>|%(?!\d)\w+%|@\w+@|\$[A-Z]|^\$\w+$|\$\([\w.]+\)|#\{|\(\([\w.-]+\)\)|__[A-Z_]{1,64}__/.test(text)

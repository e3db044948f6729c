// Combines the answers of several nodes into one check result.

import type { NodeCheckProblem } from '../base/node-problem.ts'
import { compareWorstFirst, type Severity } from '../base/severity.ts'
import { formatShortList } from '../base/text/format-list.ts'
import type { MesosMetrics } from '../clients/mesos/master-metrics.ts'
import type { NodeName } from '../plan/types.ts'
import type { HealthFinding } from './health-check.ts'
import type { PerNodeResult } from './health-check-data.ts'

interface FindingTexts {
  /** The text to report if no node has a problem. */
  readonly saw: string
  readonly wanted: string
  readonly remedy: string
}

interface NodeTrouble {
  readonly node: NodeName
  readonly says: string
  readonly severity: Severity | undefined
  readonly isUnknown?: boolean
}

/**
 * Combines the answers into one finding, grouping identical problems. A node that didn't answer counts as a problem,
 * because its state is unknown.
 */
export function combineNodeAnswers<T>(
  answers: readonly PerNodeResult<T>[],
  { saw, wanted, remedy }: FindingTexts,
  complaint: (value: T, node: NodeName) => NodeCheckProblem,
): HealthFinding {
  const wrong = answers.flatMap((answer): readonly NodeTrouble[] => {
    if (!('value' in answer))
      return [{ node: answer.node, says: stripNodeName(answer), severity: undefined, isUnknown: !answer.isDown }]
    const found = complaint(answer.value, answer.node)
    if (found === undefined) return []
    return [{ node: answer.node, ...(typeof found === 'string' ? { says: found, severity: undefined } : found) }]
  })
  if (wrong.length === 0) return { well: true, saw, wanted }
  const output = [...Map.groupBy(wrong, ({ says }) => says)].map(
    ([says, those]) => `${formatShortList(those.map(({ node }) => node))}: ${says}`,
  )
  const unknown = wrong.every(({ isUnknown }) => isUnknown) && ({ unknown: true } as const)
  const severity = findWorstSeverity(wrong.map(each => each.severity))
  return { well: false, ...unknown, saw: formatShortList(output, '; '), wanted, remedy, ...severity }
}

const stripNodeName = ({ node, trouble }: { readonly node: string; readonly trouble: string }): string =>
  trouble.startsWith(`${node} `) ? trouble.slice(node.length + 1) : trouble

/**
 * Returns the worst of the severities. An undefined entry stands for the health check's own severity, which is the
 * upper limit.
 */
function findWorstSeverity(severities: readonly (Severity | undefined)[]): Pick<HealthFinding, 'severity'> {
  const mild = severities.flatMap(severity => severity ?? [])
  const [worst] = mild.toSorted(compareWorstFirst)
  return worst === undefined || mild.length < severities.length ? {} : { severity: worst }
}

/**
 * Evaluates only the nodes that answered, so that not every check repeats that a node is down.
 * @param next the suggestion to show if no node answers
 */
export function evaluateRespondingNodes<T>(
  answers: readonly PerNodeResult<T>[],
  { saw, wanted, remedy }: FindingTexts,
  next: string,
  complaint: (value: T, node: NodeName) => NodeCheckProblem,
): HealthFinding {
  const silent = answers.flatMap(answer => ('value' in answer ? [] : [answer]))
  const [first] = silent
  if (first && silent.length === answers.length) {
    const unknown = silent.some(({ isDown }) => !isDown) && ({ unknown: true } as const)
    return {
      well: false,
      ...unknown,
      saw: `no node answers; ${first.node}: ${stripNodeName(first)}`,
      wanted,
      remedy: next,
    }
  }
  const output = silent.length === 0 ? saw : `${saw}; no answer from ${formatShortList(silent.map(({ node }) => node))}`
  return combineNodeAnswers(
    answers.filter(answer => 'value' in answer),
    { saw: output, wanted, remedy },
    complaint,
  )
}

export const getSuccessfulAnswerValues = <T>(answers: readonly PerNodeResult<T>[]): readonly T[] =>
  answers.flatMap(answer => ('value' in answer ? [answer.value] : []))

/** Returns the metrics of the leading Mesos master. Those of the other masters are 0. */
export const findMesosLeaderMetrics = (answers: readonly PerNodeResult<MesosMetrics>[]): MesosMetrics | undefined =>
  getSuccessfulAnswerValues(answers).find(metrics => metrics['master/elected'] === 1)

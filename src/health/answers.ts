// Combines the answers of several nodes into one check result.

import type { Complaint } from '../base/complaint.ts'
import { type Severity, worstFirst } from '../base/severity.ts'
import { listSome } from '../base/text/list-some.ts'
import type { Metrics } from '../clients/mesos/master-metrics.ts'
import type { NodeName } from '../plan/types.ts'
import type { Finding } from './health-check.ts'
import type { OfNode } from './observed.ts'

interface Words {
  /** The text to report if no node has a problem. */
  readonly saw: string
  readonly wanted: string
  readonly remedy: string
}

interface Wrong {
  readonly node: NodeName
  readonly says: string
  readonly severity: Severity | undefined
  readonly isUnknown?: boolean
}

/**
 * Combines the answers into one finding, grouping identical problems. A node that didn't answer counts as a problem,
 * because its state is unknown.
 */
export function combineAnswers<T>(
  answers: readonly OfNode<T>[],
  { saw, wanted, remedy }: Words,
  complaint: (value: T, node: NodeName) => Complaint,
): Finding {
  const wrong = answers.flatMap((answer): readonly Wrong[] => {
    if (!('value' in answer))
      return [{ node: answer.node, says: withoutName(answer), severity: undefined, isUnknown: !answer.isDown }]
    const found = complaint(answer.value, answer.node)
    if (found === undefined) return []
    return [{ node: answer.node, ...(typeof found === 'string' ? { says: found, severity: undefined } : found) }]
  })
  if (wrong.length === 0) return { well: true, saw, wanted }
  const said = [...Map.groupBy(wrong, ({ says }) => says)].map(
    ([says, those]) => `${listSome(those.map(({ node }) => node))}: ${says}`,
  )
  const unknown = wrong.every(({ isUnknown }) => isUnknown) && ({ unknown: true } as const)
  const severity = worstOf(wrong.map(each => each.severity))
  return { well: false, ...unknown, saw: listSome(said, '; '), wanted, remedy, ...severity }
}

const withoutName = ({ node, trouble }: { readonly node: string; readonly trouble: string }): string =>
  trouble.startsWith(`${node} `) ? trouble.slice(node.length + 1) : trouble

/** Returns the worst severity. Undefined stands for the check's own severity, which is the upper limit. */
function worstOf(severities: readonly (Severity | undefined)[]): Pick<Finding, 'severity'> {
  const mild = severities.flatMap(severity => severity ?? [])
  const [worst] = mild.toSorted(worstFirst)
  return worst === undefined || mild.length < severities.length ? {} : { severity: worst }
}

/**
 * Evaluates only the nodes that answered, so that not every check repeats that a node is down.
 * @param next the suggestion to show if no node answers
 */
export function onAnswering<T>(
  answers: readonly OfNode<T>[],
  { saw, wanted, remedy }: Words,
  next: string,
  complaint: (value: T, node: NodeName) => Complaint,
): Finding {
  const silent = answers.flatMap(answer => ('value' in answer ? [] : [answer]))
  const [first] = silent
  if (first && silent.length === answers.length) {
    const unknown = silent.some(({ isDown }) => !isDown) && ({ unknown: true } as const)
    return {
      well: false,
      ...unknown,
      saw: `no node answers; ${first.node}: ${withoutName(first)}`,
      wanted,
      remedy: next,
    }
  }
  const said = silent.length === 0 ? saw : `${saw}; no answer from ${listSome(silent.map(({ node }) => node))}`
  return combineAnswers(
    answers.filter(answer => 'value' in answer),
    { saw: said, wanted, remedy },
    complaint,
  )
}

export const valuesOf = <T>(answers: readonly OfNode<T>[]): readonly T[] =>
  answers.flatMap(answer => ('value' in answer ? [answer.value] : []))

/** Returns the metrics of the leading Mesos master. Those of the other masters are 0. */
export const leaderOf = (answers: readonly OfNode<Metrics>[]): Metrics | undefined =>
  valuesOf(answers).find(metrics => metrics['master/elected'] === 1)

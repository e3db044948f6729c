// Combines the answers of several nodes into one check result.

import type { Problem } from '../../base/findings.ts'
import { compareWorstFirst, type NodeCheckProblem, type Severity } from '../../base/findings.ts'
import { formatShortList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import type { MesosMetrics } from '../../clients/mesos/master-metrics.ts'
import type { NodeName } from '../../plan/types.ts'
import { passVerdict } from '../../plan/verdict.ts'
import type { HealthCheckResult, HealthFinding } from './health-check.ts'
import type { PerNodeResult } from './health-check-data.ts'

interface FindingTexts {
  /** The text to report if no node has a problem. */
  readonly observed: string
  readonly expected: string
  readonly suggestion: Suggestion
}

interface NodeProblem extends Problem {
  readonly node: NodeName
  readonly severity?: Severity | undefined
}

/**
 * Combines the answers into one finding, grouping identical problems. A node that didn't answer counts as a problem,
 * because its state is unknown.
 */
export function combineNodeAnswers<T>(
  nodeAnswers: readonly PerNodeResult<T>[],
  { observed: sawIfHealthy, expected, suggestion }: FindingTexts,
  findNodeProblem: (answerValue: T, node: NodeName) => NodeCheckProblem,
): HealthFinding {
  const problems: NodeProblem[] = []
  for (const answer of nodeAnswers) {
    const { node } = answer
    if ('value' in answer) {
      const problem = findNodeProblem(answer.value, node)
      if (typeof problem === 'string') problems.push({ node, message: problem })
      else if (problem) problems.push({ node, ...problem })
    } else problems.push({ node, message: stripNodeName(answer), isUnknown: !answer.isDown })
  }
  if (problems.length === 0) return passVerdict(sawIfHealthy, expected)
  const problemTexts = [...Map.groupBy(problems, ({ message }) => message)].map(
    ([sharedMessage, sameMessageProblems]) => `${formatNodes(sameMessageProblems)}: ${sharedMessage}`,
  )
  const areAllStatesUnknown = problems.every(({ isUnknown }) => isUnknown)
  const worstSeverity = findWorstSeverity(problems)
  return {
    passed: false,
    ...(areAllStatesUnknown && { unknown: areAllStatesUnknown }),
    observed: formatShortList(problemTexts, '; '),
    expected: areAllStatesUnknown ? 'an answer' : expected,
    suggestion,
    ...(worstSeverity && { severity: worstSeverity }),
  }
}

const formatNodes = (itemsWithNode: readonly { readonly node: NodeName }[]): string =>
  formatShortList(itemsWithNode.map(({ node }) => node))

const stripNodeName = ({ node, trouble }: { readonly node: string; readonly trouble: string }): string =>
  trouble.startsWith(`${node} `) ? trouble.slice(node.length + 1) : trouble

function findWorstSeverity(problems: readonly NodeProblem[]): Severity | undefined {
  const severities = problems.map(({ severity }) => severity)
  return severities.every(severity => severity !== undefined) ? severities.toSorted(compareWorstFirst)[0] : undefined
}

/**
 * Evaluates only the nodes that answered, so that not every check repeats that a node is down.
 * @param noAnswerRemedy the suggestion to show if no node answers
 */
export function evaluateRespondingNodes<T>(
  nodeAnswers: readonly PerNodeResult<T>[],
  { observed, expected, suggestion }: FindingTexts,
  noAnswerRemedy: Suggestion,
  findProblem: (answerValue: T, node: NodeName) => NodeCheckProblem,
): HealthFinding {
  const successfulAnswers = nodeAnswers.filter(answer => 'value' in answer)
  const failedAnswers = nodeAnswers.filter(answer => 'trouble' in answer)
  const [firstFailedAnswer] = failedAnswers
  if (firstFailedAnswer && successfulAnswers.length === 0) {
    const isUnknown = failedAnswers.some(({ isDown }) => !isDown)
    const noAnswerText = `no node answers; ${firstFailedAnswer.node}: ${stripNodeName(firstFailedAnswer)}`
    const unknownField = isUnknown && { unknown: isUnknown }
    return { passed: false, ...unknownField, observed: noAnswerText, expected: 'an answer', suggestion: noAnswerRemedy }
  }
  const messageIfHealthy = firstFailedAnswer ? `${observed}; no answer from ${formatNodes(failedAnswers)}` : observed
  const finding = combineNodeAnswers(
    successfulAnswers,
    { observed: messageIfHealthy, expected, suggestion },
    findProblem,
  )
  return withSilentNodes(
    finding,
    failedAnswers.map(({ node }) => node),
  )
}

export function withSilentNodes(finding: HealthFinding, silentNodes: readonly NodeName[]): HealthFinding {
  return finding.passed && silentNodes.length > 0 ? { ...finding, silentNodes } : finding
}

/** Makes a result unknown that has passed only on the nodes that answered. Other checks give the error for the rest. */
export function failIfPartial(result: HealthCheckResult): HealthCheckResult {
  if (!result.healthy || !result.silentNodes) return result
  return {
    ...result,
    healthy: false,
    unknown: true,
    severity: result.severity === 'error' ? 'warning' : result.severity,
    observed: `no answer from ${formatShortList(result.silentNodes)}`,
    expected: 'an answer from every node',
    next: [suggest`see why:  dcosctl status`],
  }
}

/** What a check has not seen of the agents. */
export interface AgentGaps {
  /** Describes the agents that are left out. */
  readonly sampleNote?: string | undefined
  /** True if no master has named the agents. */
  readonly areAgentsUnlisted?: boolean | undefined
  /** Those that should answer, and did not. */
  readonly silentAgents?: readonly NodeName[]
}

/**
 * Makes a healthy finding unknown if an agent could not be asked. That is at most a warning, and has the same words in
 * every check: `hosts-answer` and `agents-registered` are the errors, and a page shows equal findings once.
 */
export function withAgentGaps(
  finding: HealthFinding,
  { sampleNote, areAgentsUnlisted, silentAgents = [] }: AgentGaps,
  ownSeverity: Severity,
): HealthFinding {
  if (!finding.passed || (!areAgentsUnlisted && silentAgents.length === 0))
    return sampleNote === undefined ? finding : { ...finding, observed: `${finding.observed}; ${sampleNote}` }
  return {
    passed: false,
    unknown: true,
    severity: ownSeverity === 'error' ? 'warning' : ownSeverity,
    observed: areAgentsUnlisted ? 'no master names the agents' : `no answer from ${formatShortList(silentAgents)}`,
    expected: 'an answer from every active agent',
    suggestion: suggest`see why:  dcosctl status`,
  }
}

export const getSuccessfulAnswerValues = <T>(answers: readonly PerNodeResult<T>[]): readonly T[] =>
  answers.flatMap(answer => ('value' in answer ? [answer.value] : []))

/** Returns the metrics of the leading Mesos master. Those of the other masters are 0. */
export const findMesosLeaderMetrics = (answers: readonly PerNodeResult<MesosMetrics>[]): MesosMetrics | undefined =>
  getSuccessfulAnswerValues(answers).find(masterMetrics => masterMetrics['master/elected'] === 1)

// Formats the results of health checks.

import { DcosctlError } from '../../base/errors.ts'
import { compareWorstFirst, isSeverityAtLeast, type Severity } from '../../base/findings.ts'
import { formatShortList } from '../../base/text/format.ts'
import {
  getSuggestedArgs,
  prefixSuggestion,
  type Suggestion,
  shell,
  suggest,
  suggestsCommand,
  uniqueSuggestions,
} from '../../base/text/suggestion.ts'
import { formatTable } from '../../base/text/table.ts'
import { colourize } from '../../base/text/terminal.ts'
import { formatBulletPoints } from '../../base/text/wrap.ts'
import { formatCauseSuffix, listSuggestedCommandsForCauses } from '../causes/format-causes.ts'
import { fullDiskCauseIds, noLoginRule } from '../causes/hosts.ts'
import type { DiagnosedCause } from '../status/cluster-status.ts'
import { listNodesWithoutLogin } from '../status/format-status.ts'
import type { HealthCheck, HealthCheckResult } from './health-check.ts'

/** Every check of a node fails for the reason that its login was refused for, which stands above the table. */
export const withoutRepeatedLoginErrors = (
  checkResults: readonly HealthCheckResult[],
  causes: readonly DiagnosedCause[],
): readonly HealthCheckResult[] =>
  checkResults.map(result => ({
    ...result,
    observed: causes
      .filter(({ id }) => id === noLoginRule.id)
      .reduce((observed, { message }) => observed.replaceAll(message.replace(/\.$/, ''), 'no login'), result.observed),
  }))

export function formatCheckTable(checkResults: readonly HealthCheckResult[], useColours: boolean): string {
  const tableRows = checkResults.flatMap(checkResult => {
    const { id, healthy: passed, observed, expected, cause: causeId } = checkResult
    if (passed) return [[colourize.green('healthy', useColours), id, observed]]
    return [
      [formatState(checkResult, useColours), id, observed + formatCauseSuffix(causeId)],
      ['', '', `wanted: ${expected}`],
    ]
  })
  return formatTable(['', 'check', 'seen'], tableRows, [9, 20], useColours)
}

function formatState({ severity, unknown }: HealthCheckResult, useColours: boolean): string {
  if (severity !== 'error') return unknown ? 'unknown' : severity
  return colourize.red(unknown ? 'UNKNOWN' : 'FAILED', useColours)
}

/**
 * Lists only the failed checks, worst first, merging identical findings. Suggestions follow, except for findings that
 * fail the command: those are in its error.
 */
export function formatFailedChecksPage(
  results: readonly HealthCheckResult[],
  failOnSeverity: Severity,
  useColours: boolean,
): string {
  const failed = results.filter(({ healthy }) => !healthy).toSorted((a, b) => compareWorstFirst(a.severity, b.severity))
  const mergedFailures = [...Map.groupBy(failed, ({ observed }) => observed).values()].flatMap(
    ([check, ...sameTextChecks]) =>
      check
        ? [
            {
              ...check,
              observed: [check.observed, sameTextChecks.map(({ id }) => id).join(', ')].filter(Boolean).join('; also '),
            },
          ]
        : [],
  )
  return [
    ...(mergedFailures.length > 0 ? [formatCheckTable(mergedFailures, useColours), ''] : []),
    ...formatAdviceForNonFatalFindings(mergedFailures, failOnSeverity, 'What to do about the others:'),
    suggest`${results.length - failed.length} of ${results.length} checks passed. Why one matters:  dcosctl check --explain CHECK`,
  ].join('\n')
}

/** Returns suggestions for findings that don't fail the command, or nothing if there are none. */
export function formatAdviceForNonFatalFindings(
  checkResults: readonly HealthCheckResult[],
  failOnSeverity: Severity,
  heading: string,
): readonly string[] {
  const suggestions = checkResults.flatMap(checkResult =>
    isSeverityAtLeast(checkResult.severity, failOnSeverity)
      ? []
      : checkResult.next.map(suggestion => prefixSuggestion(`${checkResult.id}: `, suggestion)),
  )
  return suggestions.length > 0 ? [heading, ...formatBulletPoints(suggestions), ''] : []
}

/** The cause of a full disk names the nodes in this command, and a check does not. So their texts differ. */
const suggestsPruning = (suggestion: Suggestion): boolean =>
  ['disk', '--prune'].every(word => getSuggestedArgs(suggestion).includes(word))

/** Returns the command's error if a check failed at severity `failOn` or above, or a disk is full. */
export function failedChecksError(
  clusterName: string,
  checkResults: readonly HealthCheckResult[],
  failOn: Severity,
  extraSuggestions: readonly Suggestion[] = [],
  sharedFailureReason?: string,
  causes: readonly DiagnosedCause[] = [],
): DcosctlError | undefined {
  const failedChecks = checkResults.filter(({ healthy, severity }) => !healthy && isSeverityAtLeast(severity, failOn))
  const fullDiskNodes = causes.filter(({ id }) => fullDiskCauseIds.includes(id)).flatMap(({ nodes }) => nodes)
  if (failedChecks.length + fullDiskNodes.length === 0) return undefined
  const noLoginNodes = listNodesWithoutLogin(causes)
  // Collect the suggested fixes. The set may be empty: a check that timed out has no suggestion.
  const fixesOfCauses = listSuggestedCommandsForCauses(causes)
  const fixesOfChecks = failedChecks.flatMap(failedCheck => (failedCheck.cause ? [] : failedCheck.next))
  const fixes = uniqueSuggestions([
    ...fixesOfCauses,
    ...fixesOfChecks.filter(fix => !(suggestsPruning(fix) && fixesOfCauses.some(suggestsPruning))),
  ])
  // Drop suggestions to run the checks that the user has just run.
  const commandsRun = [shell`dcosctl check`, ...checkResults.map(({ id }) => shell`dcosctl check ${id}`)]
  const nextSteps = [...fixes.filter(suggestion => !suggestsCommand(suggestion, ...commandsRun)), ...extraSuggestions]
  return new DcosctlError('CHECK_FAILED', {
    what: [
      ...summarizeFailures(clusterName, failedChecks, checkResults.length),
      noLoginNodes.length > 0 && failedChecks.some(({ unknown }) => unknown)
        ? `dcosctl can't log in to ${formatShortList(noLoginNodes)}.`
        : [],
      fullDiskNodes.length > 0 ? `A disk is full on ${formatShortList([...new Set(fullDiskNodes)])}.` : [],
      sharedFailureReason ?? [],
    ].flat(),
    state: 'Nothing was changed: checks only read.',
    next: nextSteps.length > 0 ? nextSteps : [suggest`see the whole cluster:  dcosctl status`],
  })
}

/** Summarizes the failures. Checks that got no answer are counted separately from failed ones. */
function summarizeFailures(cluster: string, failures: readonly HealthCheckResult[], total: number): readonly string[] {
  const joinCheckIds = (checkResults: readonly HealthCheckResult[]) => checkResults.map(({ id }) => id).join(', ')
  const failed = failures.filter(({ unknown }) => !unknown)
  const open = failures.filter(({ unknown }) => unknown)
  return [
    failed.length > 0 ? `${failed.length} of ${total} checks failed on ${cluster}: ${joinCheckIds(failed)}.` : [],
    open.length > 0 ? `${open.length} of ${total} checks got no answer from ${cluster}: ${joinCheckIds(open)}.` : [],
  ].flat()
}

export const explainHealthCheck = ({
  id,
  title,
  severity,
  why,
  source: docsUrl,
  limit,
  suggestion,
}: HealthCheck): string =>
  [
    `${title} (${id}, ${severity})`,
    why,
    ...(suggestion === undefined ? [] : [prefixSuggestion('What to do: ', suggestion)]),
    ...(limit ? [`Limit: ${limit.usual} ${limit.unit}; yours goes into the cluster file: checks.limits.${id}`] : []),
    `Source: ${docsUrl}`,
  ].join('\n')

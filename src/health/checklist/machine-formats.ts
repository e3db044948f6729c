// Formats health check results for Prometheus and as JUnit XML.

import { isSeverityAtLeast, type Severity } from '../../base/findings.ts'
import { formatPrometheusMetrics, type PrometheusMetric } from '../../formats/prometheus.ts'
import type { HealthCheckResult } from './health-check.ts'

export function formatChecksAsPrometheus(
  clusterNameAndId: { readonly name: string; readonly id: string },
  checkResults: readonly HealthCheckResult[],
  gauges: readonly PrometheusMetric[],
): string {
  const clusterLabels = { cluster: clusterNameAndId.name, cluster_id: clusterNameAndId.id }
  return formatPrometheusMetrics([
    {
      name: 'dcosctl_check_healthy',
      help: '1 if the check passed.',
      samples: checkResults.map(({ id, severity, healthy: passed }) => ({
        value: Number(passed),
        labels: { ...clusterLabels, check: id, severity },
      })),
    },
    {
      name: 'dcosctl_check_unknown',
      help: '1 if the check got no answer: nothing may be wrong.',
      samples: checkResults.map(({ id, severity, unknown: isUnknown }) => ({
        value: Number(isUnknown === true),
        labels: { ...clusterLabels, check: id, severity },
      })),
    },
    ...gauges,
  ])
}

/** The node exporter goes on serving a file that nobody renews, and its old results would read as today's. */
export const buildTimestampGauge = (
  { name, id }: { readonly name: string; readonly id: string },
  now: Date,
): PrometheusMetric => ({
  name: 'dcosctl_check_timestamp_seconds',
  help: 'When the checks ended.',
  samples: [{ value: Math.floor(now.getTime() / 1000), labels: { cluster: name, cluster_id: id } }],
})

/** Returns JUnit XML. Findings below severity `failOn` appear as skipped, so they don't fail a pipeline. */
export function formatChecksAsJunit(cluster: string, results: readonly HealthCheckResult[], failOn: Severity): string {
  const failsPipeline = ({ healthy, severity }: HealthCheckResult) => !healthy && isSeverityAtLeast(severity, failOn)
  const testCaseElements = results.map(checkResult => {
    const {
      id,
      category,
      healthy: passed,
      severity,
      unknown: isUnknown,
      observed,
      expected,
      next,
      seconds,
    } = checkResult
    const testCaseStartTag = `  <testcase classname="${escapeXml(`${cluster}.${category}`)}" name="${escapeXml(id)}" time="${seconds}"`
    if (passed) return `${testCaseStartTag}/>`
    const outcomeTag = failsPipeline(checkResult) ? 'failure' : 'skipped'
    const typeAttribute = failsPipeline(checkResult) ? ` type="${severity}"` : ''
    const message = [`${isUnknown ? 'unknown' : severity}: ${observed} (wanted: ${expected})`, ...next].join('; ')
    return `${testCaseStartTag}>\n    <${outcomeTag}${typeAttribute} message="${escapeXml(message)}"/>\n  </testcase>`
  })
  const failureCount = results.filter(failsPipeline).length
  const skippedCount = results.filter(({ healthy }) => !healthy).length - failureCount
  const countAttributes = `tests="${results.length}" failures="${failureCount}" errors="0" skipped="${skippedCount}"`
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuite name="dcosctl check" ${countAttributes}>`,
    ...testCaseElements,
    '</testsuite>',
    '',
  ].join('\n')
}

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' }

/**
 * Escapes text for XML. Control characters, lone surrogates, U+FFFE and U+FFFF become spaces, because XML 1.0 forbids
 * them even when escaped.
 */
const escapeXml = (text: string): string =>
  text
    .replaceAll(/[\p{Cc}\p{Cs}\uFFFE\uFFFF]/gu, ' ')
    .replaceAll(/[&<>"]/g, character => entities[character] ?? character)

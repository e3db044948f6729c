// Puts the output of `dcosctl check` together, in the format that was asked for.

import { isVerbose } from '../../base/debug-log.ts'
import { isSeverityAtLeast, type Severity } from '../../base/findings.ts'
import { formatBulletPoints } from '../../base/text/wrap.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import type { PrometheusMetric } from '../../formats/prometheus.ts'
import { formatCauseSection, listSuggestedCommandsForCauses } from '../causes/format-causes.ts'
import type { DiagnosedCause } from '../status/cluster-status.ts'
import {
  formatAdviceForNonFatalFindings,
  formatCheckTable,
  formatFailedChecksPage,
  withoutRepeatedLoginErrors,
} from './format-results.ts'
import type { HealthCheckResult } from './health-check.ts'
import { buildTimestampGauge, formatChecksAsJunit, formatChecksAsPrometheus } from './machine-formats.ts'

export type CheckReportFormat = 'text' | 'prometheus' | 'junit'

export interface CheckFindings {
  readonly results: readonly HealthCheckResult[]
  /** The causes that explain failed checks. */
  readonly causes: readonly DiagnosedCause[]
  /** Backups that have failed or vanished, although no check shows it. */
  readonly silentLosses: readonly DiagnosedCause[]
  readonly quorumGauges: readonly PrometheusMetric[]
  readonly gauges: readonly PrometheusMetric[]
}

interface CheckReport extends CheckFindings {
  readonly cluster: ClusterFile['cluster']
  readonly failOnSeverity: Severity
  /** True if the command ends with an error. */
  readonly hasFailed: boolean
}

interface ReportOptions {
  readonly format: CheckReportFormat
  readonly all: boolean
  readonly colours: boolean
}

export function formatCheckReport(report: CheckReport, options: ReportOptions): string {
  const { cluster, results, quorumGauges, gauges, failOnSeverity } = report
  switch (options.format) {
    case 'prometheus':
      return formatChecksAsPrometheus(cluster, results, [
        buildTimestampGauge(cluster, new Date()),
        ...quorumGauges,
        ...gauges,
      ])
    case 'junit':
      return formatChecksAsJunit(cluster.name, results, failOnSeverity)
    case 'text':
      return formatAsText(report, options)
  }
}

function formatAsText(report: CheckReport, options: ReportOptions): string {
  const { results, causes, silentLosses, failOnSeverity, hasFailed } = report
  const lines = [...formatCauseSection([...causes, ...silentLosses]), formatResults(report, options)]

  // The page of --all and the error bring their own advice.
  if (!options.all && !hasFailed)
    lines.push(...formatAdviceForNonFatalFindings(results, failOnSeverity, '\nWhat to do:'))
  if (silentLosses.length > 0)
    lines.push('', 'About backups, try this:', ...formatBulletPoints(listSuggestedCommandsForCauses(silentLosses)))
  return lines.join('\n')
}

function formatResults(report: CheckReport, { all, colours }: ReportOptions): string {
  const rows = withoutRepeatedLoginErrors(report.results, report.causes)
  if (all) return formatFailedChecksPage(rows, report.failOnSeverity, colours)
  if (shouldHideCheckTable(report)) return 'To see each check, add --verbose.'
  return formatCheckTable(rows, colours)
}

/** If causes explain every failure, the table would only repeat them, and push them off a terminal. */
function shouldHideCheckTable({ results, causes, failOnSeverity, hasFailed }: CheckReport): boolean {
  if (!process.stdout.isTTY || isVerbose()) return false
  if (!hasFailed || causes.length === 0) return false

  const failures = results.filter(({ healthy, severity }) => !healthy && isSeverityAtLeast(severity, failOnSeverity))
  return failures.every(({ cause }) => cause)
}

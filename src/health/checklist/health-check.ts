// The types of a health check and its result. Add new checks to the list of their topic in `checks/`.

import type { Severity } from '../../base/findings.ts'
import type { Suggestion } from '../../base/text/suggestion.ts'
import type { CheckVerdict, NodeName } from '../../plan/types.ts'
import type { HealthCheckDataSource, PastMetricsReadings } from './health-check-data.ts'

type HealthCategory = 'nodes' | 'masters' | 'zookeeper' | 'mesos' | 'agents' | 'apps' | 'backups' | 'security'

export type HealthFinding = CheckVerdict & {
  /** Set if this finding is less severe than the check's own `severity`. */
  readonly severity?: Severity
  /** A fix of several steps. It replaces `suggestion`. */
  readonly next?: readonly Suggestion[]
  /** Set if the check has passed only on the other nodes, because these did not answer. */
  readonly silentNodes?: readonly NodeName[]
}

export interface HealthCheck {
  readonly id: string
  readonly title: string
  readonly category: HealthCategory
  /** The highest severity that a failure of this check can have. */
  readonly severity: Severity
  /** True if the check runs without `--all`. Upgrades wait for the same checks. */
  readonly isBasic?: true
  /** True if the check also runs without `--all`, but is listed there only if it fails. No run waits for it. */
  readonly findsLoss?: true
  /** Set if the check only runs when requested by name, with its own timeout. */
  readonly onRequest?: { readonly timeoutMs: number }
  /** True if the check compares with earlier readings on this host. `--since` runs these checks. */
  readonly overTime?: true
  /** An explanation of why the check matters, written for a newcomer. */
  readonly why: string
  /** The source of the check's recommendation or limit, usually a documentation URL. */
  readonly source: string
  /** The usual fix, if it doesn't depend on the finding. */
  readonly suggestion?: Suggestion
  /** Retries: the check only fails after `times` failed attempts in a row, `apart` seconds apart. */
  readonly looks?: { readonly times: number; readonly apart: number }
  /** The default limit and its unit. `checks.limits` in the cluster file overrides it. */
  readonly limit?: { readonly usual: number; readonly unit: string }
  /** Runs the check. It must never report something as healthy that it could not measure. */
  ask(dataSource: HealthCheckDataSource, threshold: number): Promise<HealthFinding>
}

/** The result of one check, as `check --json` prints it. */
export interface HealthCheckResult extends Omit<CheckVerdict, 'passed' | 'suggestion'> {
  readonly id: string
  readonly title: string
  readonly category: HealthCategory
  readonly severity: Severity
  readonly healthy: boolean
  /** The steps of the suggested fix. */
  readonly next: readonly Suggestion[]
  /** Set if the check has passed only on the other nodes, because these did not answer. */
  readonly silentNodes?: readonly NodeName[]
  /** The id of the cause that explains the failure. */
  readonly cause?: string
  readonly source: string
  readonly seconds: number
}

export interface CheckHistory extends PastMetricsReadings {
  /** Saves or prints the metrics that the checks collected. */
  readonly saveMetrics?: (dataSource: HealthCheckDataSource) => Promise<void>
}

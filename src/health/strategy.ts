// Implements the parts of `check` and `status` that differ between DC/OS and a ZooKeeper ensemble. Each method imports
// its code lazily, so that neither command loads the other's.

import type { Severity } from '../base/severity.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import type { StateFolderEnvironment } from '../cluster/context/history-file.ts'
import { discoverAgents } from '../cluster/discovery/mesos-leader.ts'
import { selectByClusterKind } from '../plan/facts/cluster-kind.ts'
import type { runChecksWithDiagnosis } from './check-causes.ts'
import type { EnsembleStatus } from './ensemble-status.ts'
import type { addPrometheusGaugeCollection } from './gauges.ts'
import type { CheckHistory, HealthCheckResult } from './health-check.ts'
import type { toStatusJson } from './json.ts'

interface HealthStrategy {
  getStatusPage(
    ctx: ClusterContext,
    showsProgress: boolean,
  ): Promise<{ readonly text: string; readonly json: ReturnType<typeof toStatusJson> | EnsembleStatus }>
  /** Records the numbers that `check --since` and `disk` compare with. */
  recordMetrics(ctx: ClusterContext, environment: StateFolderEnvironment): Promise<void>
  /** Returns how many agents the health checks will query. */
  countAgents(ctx: ClusterContext): Promise<number>
  /** Returns gauges for Prometheus, which are filled when the checks run with the returned history. */
  withGauges(history: CheckHistory): Promise<ReturnType<typeof addPrometheusGaugeCollection>>
  /** Runs the checks, and looks for the causes of failures. */
  diagnose: typeof runChecksWithDiagnosis
  /** Returns advice and a common reason for failures that no cause explains. */
  explainFailures(
    ctx: ClusterContext,
    checks: readonly HealthCheckResult[],
  ): Promise<[advice: readonly string[], reason: string | undefined]>
  /** Returns the lines below the table of a `check` that passed. */
  formatWarnings(checks: readonly HealthCheckResult[], failOn: Severity): Promise<readonly string[]>
}

const dcosHealth: HealthStrategy = {
  async getStatusPage(ctx, showsProgress) {
    const { getClusterStatus } = await import('./status.ts')
    const { getStatusWithProgress } = await import('./show-status.ts')
    const { formatStatusPage } = await import('./status-page.ts')
    const { toStatusJson } = await import('./json.ts')
    const status = await (showsProgress ? getStatusWithProgress : getClusterStatus)(ctx)
    return { text: formatStatusPage(status, new Date()), json: toStatusJson(status) }
  },
  recordMetrics: async (ctx, environment) =>
    (await import('./record-metrics.ts')).recordMetricsAndFreeSpace(ctx, environment),
  // Without a leading master the agents can't be listed, so they are not checked.
  countAgents: async ctx => (await discoverAgents(ctx).catch(() => [])).length,
  withGauges: async history => (await import('./gauges.ts')).addPrometheusGaugeCollection(history),
  diagnose: async (ctx, checks, run) => (await import('./check-causes.ts')).runChecksWithDiagnosis(ctx, checks, run),
  async explainFailures(ctx, checks) {
    const { suggestZookeeperRebuild } = await import('./rebuild-advice.ts')
    const { explainStrictModeFailures } = await import('./strict-mode.ts')
    return Promise.all([suggestZookeeperRebuild(ctx, checks), explainStrictModeFailures(ctx, checks)])
  },
  formatWarnings: async () => [],
}

const ensembleHealth: HealthStrategy = {
  async getStatusPage(ctx) {
    const { formatEnsembleStatus, getEnsembleStatus } = await import('./ensemble-status.ts')
    const json = await getEnsembleStatus(ctx)
    return { text: formatEnsembleStatus(json, new Date()), json }
  },
  recordMetrics: async () => {},
  countAgents: async () => 0,
  withGauges: async history => ({ history, gauges: [] }),
  diagnose: async (_, checks, run) => ({ checks: await run(checks), causes: [] }),
  explainFailures: async () => [[], undefined],
  formatWarnings: async (checks, failOn) =>
    (await import('./report.ts')).formatAdviceForNonFatalFindings(checks, failOn, '\nWhat to do:'),
}

export const getHealthStrategyForClusterKind = ({ file }: ClusterContext): HealthStrategy =>
  selectByClusterKind(file, { dcos: dcosHealth, zookeeper: ensembleHealth })

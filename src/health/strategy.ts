// Implements the parts of `check` and `status` that differ between DC/OS and a ZooKeeper ensemble. Each method imports
// its code lazily, so that a backup loads neither.

import type { Suggestion } from '../base/text/suggestion.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import type { StateFolderEnvironment } from '../cluster/context/history-file.ts'
import { startAgentLoginsInBackground } from '../cluster/discovery/mesos/sample-agents.ts'
import { selectByClusterKind } from '../plan/facts/cluster-kind.ts'
import type { addPrometheusGaugeCollection } from './checklist/gauges.ts'
import type { CheckHistory, HealthCheckResult } from './checklist/health-check.ts'
import type { StatusCollector } from './status/collectors.ts'

interface HealthStrategy {
  /** Starts the logins that `status` needs, so that nodes can work on them while its code is loaded. */
  startLogins(ctx: ClusterContext): void
  loadStatusCollector(): Promise<StatusCollector>
  /** Records the numbers that `check --since` and `disk` compare with. */
  recordMetrics(ctx: ClusterContext, environment: StateFolderEnvironment): Promise<void>
  /** Returns gauges for Prometheus, which are filled when the checks run with the returned history. */
  withGauges(checkHistory: CheckHistory): Promise<ReturnType<typeof addPrometheusGaugeCollection>>
  /** Returns advice and a common reason for failures that no cause explains. */
  explainFailures(
    ctx: ClusterContext,
    checkResults: readonly HealthCheckResult[],
  ): Promise<[advice: readonly Suggestion[], reason: string | undefined]>
}

/** Each query reports a failed login itself. */
function startMasterLogins({ file, hosts }: ClusterContext, rootScriptCount: number): void {
  for (const { name } of file.masters) hosts.host(name, rootScriptCount).catch(() => {})
}

const dcosHealth: HealthStrategy = {
  startLogins(ctx) {
    // One script reads the lock on the disk, and one looks for causes.
    startMasterLogins(ctx, 2)
    startAgentLoginsInBackground(ctx)
  },
  loadStatusCollector: async () => (await import('./status/collectors.ts')).dcosStatusCollector,
  recordMetrics: async (ctx, environment) =>
    (await import('./checklist/record-metrics.ts')).recordMetricsAndFreeSpace(ctx, environment),
  withGauges: async checkHistory => (await import('./checklist/gauges.ts')).addPrometheusGaugeCollection(checkHistory),
  async explainFailures(ctx, checkResults) {
    const { explainStrictModeFailures, suggestZookeeperRebuild } = await import('./checklist/explain-failures.ts')
    return Promise.all([suggestZookeeperRebuild(ctx, checkResults), explainStrictModeFailures(ctx, checkResults)])
  },
}

const ensembleHealth: HealthStrategy = {
  startLogins: ctx => startMasterLogins(ctx, 0),
  loadStatusCollector: async () => (await import('./status/collectors.ts')).ensembleStatusCollector,
  recordMetrics: async () => {},
  withGauges: async checkHistory => ({ history: checkHistory, gauges: [] }),
  explainFailures: async () => [[], undefined],
}

export const getHealthStrategyForClusterKind = ({ file }: ClusterContext): HealthStrategy =>
  selectByClusterKind(file, {
    dcos: dcosHealth,
    zookeeper: ensembleHealth,
    'connection-string': { ...ensembleHealth, startLogins() {} },
  })

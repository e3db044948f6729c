// Records the metrics that `check --since` and `disk` compare with, after a nightly backup.

import { OperationError } from '../../base/errors.ts'
import { withTimeLimit } from '../../base/time-limit.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { StateFolderEnvironment } from '../../cluster/context/history-file.ts'
import { discoverAgents } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { recordFreeSpace } from '../../operations/disk/growth.ts'
import type { NodeName } from '../../plan/types.ts'
import { createHealthCheckDataSource } from './health-check-data.ts'
import { metricsHistoryFile } from './history.ts'
import { takeMetricsReading } from './metrics-readings.ts'

/**
 * The timeout that the health check data source requires. It only applies to gate checks; the queries made here have
 * shorter ones of their own.
 */
const timeoutMs = 60_000

/**
 * Records the current metrics, skipping services that don't answer.
 * @throws if this host's disk fails
 */
export async function recordMetricsAndFreeSpace(
  ctx: ClusterContext,
  environment: StateFolderEnvironment,
): Promise<void> {
  const dataSource = createHealthCheckDataSource(ctx, AbortSignal.timeout(timeoutMs), { past: [], periodSeconds: 0 })
  const knownNodeNames = [...ctx.nodes.keys()]
  const [metricsReading, agentNames] = await Promise.all([takeMetricsReading(dataSource), listConnectedAgents(ctx)])
  await metricsHistoryFile.record(environment, ctx.file.cluster.name, metricsReading)
  await recordFreeSpace(ctx, [...new Set([...knownNodeNames, ...agentNames])], environment)
}

const agentListTimeoutMs = 15_000

/** Returns none if Mesos fails. Leaves out agents that it has lost, since a login there would likely time out. */
async function listConnectedAgents(ctx: ClusterContext): Promise<readonly NodeName[]> {
  const createTimeoutError = () => new OperationError('Mesos has not listed its agents')
  const allAgents = await withTimeLimit(agentListTimeoutMs, discoverAgents(ctx), createTimeoutError).catch(() => [])
  return allAgents.flatMap(({ name, state }) => (state === 'not active' ? [] : [name]))
}

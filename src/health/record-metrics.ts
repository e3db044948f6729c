// Records the metrics that `check --since` and `disk` compare with, after a nightly backup.

import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import type { StateFolderEnvironment } from '../cluster/context/history-file.ts'
import { recordFreeSpace } from '../operations/disk/growth.ts'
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
  const observed = createHealthCheckDataSource(ctx, AbortSignal.timeout(timeoutMs), { past: [], periodSeconds: 0 })
  await metricsHistoryFile.record(environment, ctx.file.cluster.name, await takeMetricsReading(observed))
  await recordFreeSpace(ctx, [...ctx.nodes.keys()], environment)
}

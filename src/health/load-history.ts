// Loads the history that `dcosctl check` compares with and records to, depending on its flags.

import { refusedError, usageError } from '../base/errors.ts'
import { parseDuration } from '../cluster/config/duration.ts'
import type { StateFolderEnvironment } from '../cluster/context/history-file.ts'
import type { CheckHistory } from './health-check.ts'
import type { HealthCheckDataSource } from './health-check-data.ts'
import { metricsHistoryFile } from './history.ts'
import { takeMetricsReading } from './metrics-readings.ts'

const defaultPeriod = '24h'

/**
 * Returns the history for `--since` and `--record`.
 * @throws DcosctlError USAGE for an invalid duration, REFUSED if there is nothing to compare with
 */
export async function loadCheckHistory(
  cluster: string,
  { since, record }: { readonly since?: string | undefined; readonly record: boolean },
  environment: StateFolderEnvironment,
): Promise<CheckHistory> {
  const periodSeconds = parseDuration(since ?? defaultPeriod)
  if (!periodSeconds) throw usageError(`${since} is not a duration such as 90m, 24h or 7d.`)
  const past = await metricsHistoryFile.read(environment, cluster)
  if (since !== undefined && !record && past.length === 0)
    throw refusedError(
      `No numbers of ${cluster} were recorded on this host yet, so there is nothing to compare with.`,
      'nightly backups record them:  dcosctl backup schedule --help',
      'or record them now, and compare later:  dcosctl check --record',
    )
  const keep = async (seen: HealthCheckDataSource) =>
    metricsHistoryFile.record(environment, cluster, await takeMetricsReading(seen))
  return { past, periodSeconds, ...(record ? { keep } : {}) }
}

// Loads the history that `dcosctl check` compares with and records to, depending on its flags.

import { refused, wrongUsage } from '../base/errors.ts'
import { parseDuration } from '../cluster/config/duration.ts'
import type { Environment } from '../cluster/context/history-file.ts'
import type { History } from './check.ts'
import { checkHistory } from './history.ts'
import type { Observed } from './observed.ts'
import { takeReading } from './reading.ts'

const usual = '24h'

/**
 * Returns the history for `--since` and `--record`.
 * @throws DcosctlError USAGE for an invalid duration, REFUSED if there is nothing to compare with
 */
export async function historyFor(
  cluster: string,
  { since, record }: { readonly since?: string | undefined; readonly record: boolean },
  environment: Environment,
): Promise<History> {
  const period = parseDuration(since ?? usual)
  if (!period) throw wrongUsage(`${since} is not a duration such as 90m, 24h or 7d.`)
  const past = await checkHistory.read(environment, cluster)
  if (since !== undefined && !record && past.length === 0)
    throw refused(
      `No numbers of ${cluster} were recorded on this host yet, so there is nothing to compare with.`,
      'nightly backups record them:  dcosctl backup schedule --help',
      'or record them now, and compare later:  dcosctl check --record',
    )
  const keep = async (seen: Observed) => checkHistory.record(environment, cluster, await takeReading(seen))
  return { past, period, ...(record ? { keep } : {}) }
}

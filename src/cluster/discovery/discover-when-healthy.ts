// Discovers the cluster's state, and waits for services that were just started.

import { DcosctlError, errorMessage } from '../../base/errors.ts'
import { pollUntil } from '../../base/poll.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterFactsWithoutAgents } from '../../plan/facts/facts.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { discoverCluster } from './discover.ts'
import { isTransientOutage } from './outage.ts'

/** Called with a description of what we are waiting for, and the seconds until we give up. */
export type WaitingCallback = (what: string, secondsLeft: number) => void

/** Retries discovery until all masters are healthy, which they must be before one is stopped. */
export async function discoverWhenHealthy(
  ctx: ClusterContext,
  timeoutSeconds: number,
  waiting: WaitingCallback,
): Promise<ClusterFactsWithoutAgents> {
  const outcome = await pollUntil(
    timeoutSeconds,
    () => catchTransientOutage(discoverCluster(ctx)),
    answer => 'got' in answer,
    (_, left) => waiting('all masters to be healthy', left),
  )
  if ('got' in outcome) return outcome.got
  throw new DcosctlError('REFUSED', {
    what: `--way stopped needs all masters to be healthy, and they are not: ${errorMessage(outcome.trouble).replace(/\.$/, '')}.`,
    state: 'Nothing was changed.',
    next: [
      suggest`find out more:  dcosctl check`,
      suggest`or take a backup without stopping anything:  dcosctl backup`,
    ],
    cause: outcome.trouble,
  })
}

/**
 * Returns the result, or the error if it is a transient outage.
 * @throws any other error
 */
export async function catchTransientOutage<T>(
  pending: Promise<T>,
): Promise<{ readonly got: T } | { readonly trouble: unknown }> {
  try {
    return { got: await pending }
  } catch (error) {
    if (isTransientOutage(error)) return { trouble: error }
    throw error
  }
}

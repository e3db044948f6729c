// Discovers the cluster's state, and waits for services that were just started.

import { because, DcosctlError } from '../../base/errors.ts'
import { pollUntil } from '../../base/poll.ts'
import type { FactsOfMasters } from '../../plan/facts/facts.ts'
import type { World } from '../context/world.ts'
import { isOutage } from './outage.ts'
import { survey } from './survey.ts'

/** Called with a description of what we are waiting for, and the seconds until we give up. */
export type OnWaiting = (what: string, secondsLeft: number) => void

/** Retries discovery until all masters are healthy, which they must be before one is stopped. */
export async function surveyWhenHealthy(
  world: World,
  timeoutSeconds: number,
  waiting: OnWaiting,
): Promise<FactsOfMasters> {
  const seen = await pollUntil(
    timeoutSeconds,
    () => catchOutage(survey(world)),
    answer => 'got' in answer,
    (_, left) => waiting('all masters to be healthy', left),
  )
  if ('got' in seen) return seen.got
  throw new DcosctlError('REFUSED', {
    what: `--way stopped needs all masters to be healthy, and they are not: ${because(seen.trouble).replace(/\.$/, '')}.`,
    state: 'Nothing was changed.',
    next: ['find out more:  dcosctl check', 'or take a backup without stopping anything:  dcosctl backup'],
    cause: seen.trouble,
  })
}

/**
 * Returns the result, or the error if it is a transient outage.
 * @throws any other error
 */
export async function catchOutage<T>(asked: Promise<T>): Promise<{ readonly got: T } | { readonly trouble: unknown }> {
  try {
    return { got: await asked }
  } catch (error) {
    if (isOutage(error)) return { trouble: error }
    throw error
  }
}

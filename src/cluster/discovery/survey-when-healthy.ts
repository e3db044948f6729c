// Surveys the cluster, and waits for services that were just started.

import { because, DcosctlError } from '../../base/errors.ts'
import { pollUntil } from '../../base/poll.ts'
import type { FactsOfMasters } from '../../plan/facts/facts.ts'
import type { World } from '../context/world.ts'
import { isOutage } from './outage.ts'
import { survey } from './survey.ts'

/** Called with what we wait for, and for how long at most. */
export type OnWaiting = (what: string, secondsLeft: number) => void

/** Every master has to be healthy before one is stopped. */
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

/** @throws errors that do not pass by themselves */
export async function catchOutage<T>(asked: Promise<T>): Promise<{ readonly got: T } | { readonly trouble: unknown }> {
  try {
    return { got: await asked }
  } catch (error) {
    if (isOutage(error)) return { trouble: error }
    throw error
  }
}

// Selects health checks by name, and runs them with the limits of the cluster file.

import { usageError } from '../../base/errors.ts'
import { findClosestWord } from '../../base/text/closest-word.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { getHealthChecksForClusterKind } from '../checks/index.ts'
import { askHealthChecks } from './ask-in-parallel.ts'
import type { HealthCheck } from './health-check.ts'

/**
 * Runs the given checks in parallel and returns their results in the same order.
 * @throws DcosctlError USAGE if the cluster file has a limit that no check has
 */
export const runHealthChecks: typeof askHealthChecks = async (ctx, ...args) => {
  assertLimitsApply(Object.keys(ctx.file.checks.limits), getHealthChecksForClusterKind(ctx.file.kind))
  return askHealthChecks(ctx, ...args)
}

/**
 * Returns the checks to run for the given name and flags.
 * @throws DcosctlError USAGE if no check has that name.
 */
export function selectHealthChecks(
  checkId: string | undefined,
  includeAll: boolean,
  wantsTrendChecks = false,
  clusterKind?: ClusterFile['kind'],
): readonly HealthCheck[] {
  const healthChecks = getHealthChecksForClusterKind(clusterKind)
  if (checkId === undefined && wantsTrendChecks && !includeAll) return healthChecks.filter(check => check.overTime)
  if (checkId === undefined) return healthChecks.filter(({ isBasic, onRequest }) => (includeAll ? !onRequest : isBasic))
  assertKnownChecks([checkId], healthChecks)
  return healthChecks.filter(({ id }) => id === checkId)
}

function assertLimitsApply(configuredCheckIds: readonly string[], knownChecks: readonly HealthCheck[]): void {
  assertKnownChecks(configuredCheckIds, knownChecks)
  const checkIdsWithLimit = knownChecks.flatMap(({ id, limit }) => (limit ? [id] : []))
  const checkIdWithoutLimit = configuredCheckIds.find(checkId => !checkIdsWithLimit.includes(checkId))
  if (checkIdWithoutLimit === undefined) return
  throw usageError(
    `The cluster file sets a limit for ${checkIdWithoutLimit} under checks.limits, but that check has none.`,
    `remove it; these have one: ${checkIdsWithLimit.join(', ')}`,
  )
}

function assertKnownChecks(checkIds: readonly string[], healthChecks: readonly HealthCheck[]): void {
  const unknownId = checkIds.find(checkId => !healthChecks.some(({ id }) => id === checkId))
  if (unknownId === undefined) return

  const similarIds = findSimilarIds(
    unknownId,
    healthChecks.map(({ id }) => id),
  )
  const guesses = similarIds.length > 0 ? [`did you mean ${similarIds.join(' or ')}?`] : []
  throw usageError(
    `There is no check named ${unknownId}.`,
    ...guesses,
    suggest`see all checks, with their results:  dcosctl check --all`,
  )
}

/** Returns the id of which this is a misspelling, or else the three that share most words with it. */
function findSimilarIds(typedId: string, knownIds: readonly string[]): readonly string[] {
  const closestId = findClosestWord(typedId, knownIds)
  if (closestId !== undefined) return [closestId]

  const typedWords = new Set(typedId.toLowerCase().split(/[-_ ]/))
  const countSharedWords = (id: string) => typedWords.intersection(new Set(id.split('-'))).size
  return knownIds
    .filter(id => countSharedWords(id) > 0)
    .toSorted((a, b) => countSharedWords(b) - countSharedWords(a))
    .slice(0, 3)
}

// Selects health checks by name, and runs them with the limits of the cluster file.

import { usageError } from '../base/errors.ts'
import type { ClusterFile } from '../cluster/config/schema.ts'
import { askHealthChecks } from './ask-checks.ts'
import { getHealthChecksForClusterKind } from './checks/index.ts'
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
  name: string | undefined,
  includeAll: boolean,
  overTime = false,
  kind?: ClusterFile['kind'],
): readonly HealthCheck[] {
  const healthChecks = getHealthChecksForClusterKind(kind)
  if (name === undefined && overTime && !includeAll) return healthChecks.filter(check => check.overTime)
  if (name === undefined) return healthChecks.filter(({ isBasic, onRequest }) => (includeAll ? !onRequest : isBasic))
  assertKnownChecks([name], healthChecks)
  return healthChecks.filter(({ id }) => id === name)
}

function assertLimitsApply(names: readonly string[], healthChecks: readonly HealthCheck[]): void {
  assertKnownChecks(names, healthChecks)
  const idsWithLimit = healthChecks.flatMap(({ id, limit }) => (limit ? [id] : []))
  const invalidName = names.find(name => !idsWithLimit.includes(name))
  if (invalidName === undefined) return
  throw usageError(
    `The cluster file sets a limit for ${invalidName} under checks.limits, but that check has none.`,
    `remove it; these have one: ${idsWithLimit.join(', ')}`,
  )
}

function assertKnownChecks(names: readonly string[], healthChecks: readonly HealthCheck[]): void {
  const unknownName = names.find(name => !healthChecks.some(({ id }) => id === name))
  if (unknownName === undefined) return
  throw usageError(`There is no check named ${unknownName}.`, `one of: ${healthChecks.map(({ id }) => id).join(', ')}`)
}

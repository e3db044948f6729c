// Diagnoses the failures that `dcosctl check` finds, and marks each failed check with its cause.

import type { World } from '../cluster/context/world.ts'
import { deploymentStuck } from './causes/apps.ts'
import { unexplained } from './causes/diagnose.ts'
import { fullDiskCauses } from './causes/hosts.ts'
import type { CheckResult } from './check.ts'
import type { Cause } from './cluster-status.ts'
import type { HealthCheck } from './health-check.ts'

/** The kinds of symptoms that each basic check detects. */
const sees: Readonly<Record<string, readonly string[]>> = {
  'all-serving': ['zookeeper'],
  'zookeeper-quorum': ['zookeeper'],
  'one-mesos-leader': ['mesos'],
  'registrar-recovered': ['mesos'],
  'agents-registered': ['agent', 'agents'],
  'no-deployments': ['apps'],
  'one-version': ['login'],
}

interface Explained {
  readonly checks: readonly CheckResult[]
  readonly causes: readonly Cause[]
}

/** Runs the checks, and starts the diagnosis in parallel at the first failure. A healthy cluster is not diagnosed. */
export async function withCauses(
  world: World,
  asked: readonly HealthCheck[],
  run: (checks: readonly HealthCheck[]) => Promise<readonly CheckResult[]>,
): Promise<Explained> {
  let search: Promise<readonly Cause[]> | undefined
  const begin = () => {
    search ??= import('./status.ts').then(({ causesInCluster }) => causesInCluster(world))
  }
  const watched = (check: HealthCheck): HealthCheck => ({
    ...check,
    ask(observed, limit) {
      const finding = check.ask(observed, limit)
      if (check.isBasic) finding.then(({ well }) => well || begin(), begin)
      return finding
    },
  })
  const checks = await run(asked.map(watched))
  if ([...(world.atLogin?.values() ?? [])].some(({ status }) => status.hasFullDisk)) begin()
  const hasFailed = checks.some(({ id, healthy }) => !healthy && id in sees)
  // Drop the catch-all for unexplained symptoms: the failed checks describe those better.
  const causes = ((await search) ?? []).filter(({ id }) =>
    hasFailed ? id !== unexplained.id : fullDiskCauses.includes(id),
  )
  return { causes, checks: checks.map(check => ({ ...check, ...causeOf(check, causes) })) }
}

function causeOf({ id, healthy }: CheckResult, causes: readonly Cause[]): Pick<CheckResult, 'cause'> {
  const stuck = id === 'no-deployments' ? causes.find(cause => cause.id === deploymentStuck.id) : undefined
  const found =
    stuck ?? causes.find(({ explains }) => explains.some(symptom => sees[id]?.includes(symptom.replace(/:.*/, ''))))
  return found && !healthy ? { cause: found.id } : {}
}

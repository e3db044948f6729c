// Completes a diagnosis with the health checks that fail, and with the changes and recent errors of unhealthy nodes.
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { keepItemsSupportedByCluster } from '../../plan/facts/cluster-kind.ts'
import { mapQueryResult, type Query, shortMaxAgeMs } from '../status/cached-query.ts'
import {
  type DiagnosedCause,
  getQueryValueIfAnswered,
  type HealthChecksSummary,
  type QueryResult,
  unexplainedCauseId,
} from '../status/cluster-status.ts'
import { type HostEvidence, listInspectedNodes } from './cause.ts'
import {
  addChangesToCauses,
  addRecentErrorsToCauses,
  findChangesOfSickNodes,
  findRecentErrors,
  hasNewBlockingRule,
} from './clues.ts'

export interface StatusOptions {
  /** The basic health checks to run. A page that is kept open repeats only those that log in to no agent. */
  readonly checkMode?: 'all' | 'repeated'
  readonly findsChanges?: boolean
  /** Set for a script, which would take checks that are left out for checks that pass. */
  readonly reportsChecks?: boolean
  /** By default, each fact is asked for once, and waited for. */
  readonly query?: Query
}

export const fullDiagnosis: StatusOptions = { checkMode: 'all', findsChanges: true }

/** `one-version` logs in to agents, and the page shows deployments anyway. */
const notRepeatedCheckIds = ['one-version', 'no-deployments']

interface CompletedDiagnosis {
  readonly causes: readonly DiagnosedCause[]
  /** Set only for a page that is kept open, and with `reportsChecks`. */
  readonly checks?: QueryResult<HealthChecksSummary>
}

/** Starts the health checks, and returns the function that diagnoses the evidence once it is collected. */
export function startChecksForDiagnosis<E extends HostEvidence>(
  ctx: ClusterContext,
  queryFact: Query,
  diagnose: (evidence: E) => readonly DiagnosedCause[],
  { checkMode, findsChanges, reportsChecks }: StatusOptions,
): (evidence: E) => Promise<CompletedDiagnosis> {
  const basicChecksQuery = checkMode && queryFact('checks', () => runBasicChecks(ctx, checkMode), shortMaxAgeMs)
  return async evidence => {
    const initialCauses = diagnose(evidence)
    // Beside a broken service, checks add nothing, and may take long.
    const hasCause = initialCauses.some(({ id, explains }) => explains.length > 0 && id !== unexplainedCauseId)
    const checksResult = checkMode === 'repeated' || !(hasCause || evidence.run) ? await basicChecksQuery : undefined
    const withChecks = { ...evidence, failedChecks: checksResult && getQueryValueIfAnswered(checksResult)?.failed }
    const baseCauses = checksResult ? diagnose(withChecks) : initialCauses
    const diagnoseBehindFirewall = () => diagnose({ ...withChecks, hasNewBlockingRule: true })
    const causes = findsChanges
      ? await addChangesAndErrors(ctx, queryFact, baseCauses, evidence, diagnoseBehindFirewall)
      : baseCauses

    if (!basicChecksQuery || !(checkMode === 'repeated' || reportsChecks)) return { causes }
    return { causes, checks: mapQueryResult(await basicChecksQuery, summarizeChecks) }
  }
}

const summarizeChecks = ({ at, all, failed }: Awaited<ReturnType<typeof runBasicChecks>>): HealthChecksSummary => ({
  at,
  all,
  failed: failed.map(({ id, observed, unknown }) => ({ id, observed, ...(unknown && { unknown }) })),
})

async function runBasicChecks(ctx: ClusterContext, checkMode: StatusOptions['checkMode']) {
  // Load the checks while the logins are under way.
  const [{ askHealthChecks }, { quickHealthChecks }] = await Promise.all([
    import('../checklist/ask-in-parallel.ts'),
    import('../checks/default-checks.ts'),
  ])
  const basicChecks = keepItemsSupportedByCluster(ctx.file, quickHealthChecks).filter(
    ({ id, severity }) => severity === 'error' && (checkMode === 'all' || !notRepeatedCheckIds.includes(id)),
  )
  const checkResults = await askHealthChecks(ctx, basicChecks)
  const failedErrorChecks = checkResults.filter(({ healthy, severity }) => !healthy && severity === 'error')
  return { at: new Date(), all: checkResults.length, failed: failedErrorChecks }
}

async function addChangesAndErrors(
  ctx: ClusterContext,
  query: Query,
  causes: readonly DiagnosedCause[],
  evidence: HostEvidence,
  diagnoseBehindFirewall: () => readonly DiagnosedCause[],
): Promise<readonly DiagnosedCause[]> {
  const upMasters = listInspectedNodes(evidence).flatMap(({ node: inspectedNode }) =>
    evidence.masters.some(({ name }) => name === inspectedNode) ? [inspectedNode] : [],
  )
  const [changes = [], recentErrors = []] = await Promise.all([
    query('changes', () => findChangesOfSickNodes(ctx, causes, upMasters), shortMaxAgeMs).then(getQueryValueIfAnswered),
    query('errors', () => findRecentErrors(ctx, causes, upMasters), shortMaxAgeMs).then(getQueryValueIfAnswered),
  ])
  // Behind a new firewall rule, the logs only repeat that connections fail, and would push the remedy off the screen.
  if (hasNewBlockingRule(changes)) return addChangesToCauses(diagnoseBehindFirewall(), changes)
  return addRecentErrorsToCauses(addChangesToCauses(causes, changes), recentErrors)
}

// Runs `dcosctl check`.

import { setTimeout as pause } from 'node:timers/promises'
import type { CommandReport } from '../../base/command-report.ts'
import { refusedError, usageError } from '../../base/errors.ts'
import type { Severity } from '../../base/findings.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { type ConfigFlag, loadConfig } from '../../cli/load-config.ts'
import { withCluster, withClusterFromFile } from '../../cli/open-cluster.ts'
import { NodeUnreachableError } from '../../clients/ssh/errors.ts'
import { assertClusterHasFeature } from '../../cluster/config/cluster-kinds.ts'
import { parseDuration } from '../../cluster/config/duration.ts'
import { listConfigLocations, loadClusterFile } from '../../cluster/config/load.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { StateFolderEnvironment } from '../../cluster/context/history-file.ts'
import { startAgentLoginsInBackground } from '../../cluster/discovery/mesos/sample-agents.ts'
import { reuseZookeeperSession } from '../../cluster/discovery/zookeeper/zookeeper-session.ts'
import { recordFreeSpace } from '../../operations/disk/growth.ts'
import type { reportWhetherUpgradeCanStart } from '../../runs/before-upgrade.ts'
import { toCheckCommandJson } from '../json.ts'
import { getHealthStrategyForClusterKind } from '../strategy.ts'
import { askHealthChecks, waitBeforeRecheck } from './ask-in-parallel.ts'
import { failIfPartial } from './combine-answers.ts'
import { type CheckFindings, type CheckReportFormat, formatCheckReport } from './format-report.ts'
import { failedChecksError } from './format-results.ts'
import type { CheckHistory, HealthCheck, HealthCheckResult } from './health-check.ts'
import type { HealthCheckDataSource } from './health-check-data.ts'
import { metricsHistoryFile } from './history.ts'
import { takeMetricsReading } from './metrics-readings.ts'
import { findUnnoticedBackupFailures, runChecksWithDiagnosis } from './name-causes.ts'
import { collectQuorumGauges } from './quorum-gauges.ts'
import { runHealthChecks, selectHealthChecks } from './select-checks.ts'

export interface CheckFlags extends ConfigFlag {
  readonly name: string | undefined
  readonly all: boolean
  readonly record: boolean
  readonly since: string | undefined
  /** Undefined if --fail-on was not passed. */
  readonly failOn: Severity | undefined
  readonly format: CheckReportFormat
  readonly scriptUrl: string | undefined
  readonly colours: boolean
  readonly isJson: boolean
}

/** Returns the kind of cluster in the cluster file, or undefined if it can't be loaded: --explain works without one. */
export const readClusterKind = ({ config: configPath }: ConfigFlag): Promise<ClusterFile['kind']> =>
  loadClusterFile(listConfigLocations(configPath, process.env, process.cwd())).then(
    ({ file }) => file.kind,
    () => undefined,
  )

/**
 * Runs the selected health checks and returns the report.
 * @throws DcosctlError USAGE
 */
export async function runCheckCommand(
  flags: CheckFlags,
): Promise<CommandReport<ReturnType<typeof toCheckCommandJson>>> {
  const { name, all } = flags
  const configPromise = loadConfig(flags)
  // Report an unknown check name before a missing cluster file.
  const clusterKind = (await configPromise.catch(() => undefined))?.kind
  const chosenChecks = selectHealthChecks(name, all, flags.since !== undefined, clusterKind)
  const failOnSeverity = chooseFailingSeverity(flags, chosenChecks)

  return withClusterFromFile(await configPromise, async baseCtx => {
    const ctx = all ? baseCtx : withoutLoginRetries(baseCtx)
    const { cluster } = ctx.file
    if (flags.record || flags.since !== undefined) assertClusterHasFeature(ctx.file, 'dcos', 'A history of numbers')

    const findings = await collectFindings(ctx, chosenChecks, flags)
    if (flags.record) await recordFreeSpace(ctx, [...ctx.nodes.keys()], process.env)

    const { results, causes, silentLosses } = findings
    const resultsWithoutCause = results.filter(({ cause }) => cause === undefined)
    const strategy = getHealthStrategyForClusterKind(ctx)
    const [suggestions, failureReason] = await strategy.explainFailures(ctx, resultsWithoutCause)
    const error = failedChecksError(cluster.name, results, failOnSeverity, suggestions, failureReason, causes)

    return {
      text: formatCheckReport({ ...findings, cluster, failOnSeverity, hasFailed: error !== undefined }, flags),
      json: toCheckCommandJson(cluster, error === undefined, results, [...causes, ...silentLosses]),
      error,
    }
  })
}

function chooseFailingSeverity({ failOn, name }: CheckFlags, checks: readonly HealthCheck[]): Severity {
  if (failOn !== undefined) return failOn
  // A basic check that is run by name fails at any severity, because scripts wait with `until dcosctl check
  // one-version`.
  if (name !== undefined && checks.some(({ isBasic }) => isBasic)) return 'note'
  return 'error'
}

/** Runs the chosen checks, and beside them the searches for losses and the gauges that the flags call for. */
async function collectFindings(
  ctx: ClusterContext,
  chosenChecks: readonly HealthCheck[],
  flags: CheckFlags,
): Promise<CheckFindings> {
  const { name, all, format } = flags
  const { history, gauges } = await loadHistoryAndGauges(ctx, flags)
  // With --all, nobody has asked for the checks over time by name, so they are left out until there is a history.
  const skipsChecksOverTime = all && history.past.length === 0
  const runnable = skipsChecksOverTime ? chosenChecks.filter(({ overTime }) => !overTime) : chosenChecks
  const executeChecks = (checks: readonly HealthCheck[]) =>
    reuseZookeeperSession(ctx, () => runHealthChecks(ctx, checks, history, all ? waitBeforeRecheck : undefined))

  const checksWholeCluster = name === undefined && chosenChecks.some(({ isBasic }) => isBasic)
  // --all has the checks for losses among its own.
  const addsLosses = checksWholeCluster && !all
  if (checksWholeCluster) startAgentLoginsInBackground(ctx)
  const pendingSilentLosses = addsLosses && format === 'text' ? findUnnoticedBackupFailures(ctx) : []
  const pendingLossResults = addsLosses ? runLossChecks(ctx) : undefined
  const pendingQuorumGauges = format === 'prometheus' ? collectQuorumGauges(ctx, runnable) : []

  const shouldDiagnose = checksWholeCluster && format === 'text'
  const { checks: chosenResults, causes } = shouldDiagnose
    ? await runChecksWithDiagnosis(ctx, runnable, executeChecks)
    : { checks: await executeChecks(runnable), causes: [] }

  const isBrief = showsFailureToPerson(chosenResults, flags)
  const unlessSlow = <T>(pending: Promise<readonly T[]> | readonly T[]) =>
    isBrief ? Promise.race([pending, pause(1000, [], { ref: false })]) : pending
  const [lossResults, silentLosses, quorumGauges] = await Promise.all([
    unlessSlow(pendingLossResults ?? []),
    unlessSlow(pendingSilentLosses),
    pendingQuorumGauges,
  ])

  const results = isBrief
    ? [...chosenResults, ...lossResults.filter(({ unknown }) => !unknown)]
    : [...chosenResults.map(failIfPartial), ...lossResults]
  return { results, causes, silentLosses, quorumGauges, gauges }
}

/** The list `gauges` is still empty here: the checks fill it while they run. */
async function loadHistoryAndGauges(
  ctx: ClusterContext,
  flags: CheckFlags,
): Promise<{ readonly history: CheckHistory; readonly gauges: CheckFindings['gauges'] }> {
  const history = await loadCheckHistory(ctx.file.cluster.name, flags, process.env)
  if (flags.all && flags.format === 'prometheus') return getHealthStrategyForClusterKind(ctx).withGauges(history)
  return { history, gauges: [] }
}

/** A person who has a failure to look at need not wait for the store, nor read of a silent node in every check. */
function showsFailureToPerson(results: readonly HealthCheckResult[], { format, isJson }: CheckFlags): boolean {
  // A script would take a check that is left out or partial for passed.
  if (format !== 'text' || isJson) return false
  return results.some(({ healthy, severity }) => !healthy && severity === 'error')
}

/** Returns the checks for losses that fail, or could not be answered. A store that can't be read is named once. */
async function runLossChecks(ctx: ClusterContext): Promise<readonly HealthCheckResult[]> {
  if (!ctx.file.store) return []
  const lossChecks = selectHealthChecks(undefined, true, false, ctx.file.kind).filter(({ findsLoss }) => findsLoss)
  const results = await askHealthChecks(ctx, lossChecks)

  return results.filter(({ healthy, severity, observed }, index) => {
    if (healthy || severity === 'note') return false
    const isFirstWithThisText = results.findIndex(other => other.observed === observed) === index
    return isFirstWithThisText
  })
}

/**
 * Runs `dcosctl check --before upgrade`.
 * @throws DcosctlError USAGE
 */
export async function checkUpgradeReadiness(flags: CheckFlags): ReturnType<typeof reportWhetherUpgradeCanStart> {
  if (flags.name !== undefined || flags.format !== 'text')
    throw usageError(
      '--before takes no name of a check and no --format.',
      suggest`for a script:  dcosctl check --before upgrade --json`,
    )

  const beforeUpgradeModule = await import('../../runs/before-upgrade.ts')
  return withCluster(flags, ctx => {
    assertClusterHasFeature(ctx.file, 'dcos', '--before upgrade')
    return beforeUpgradeModule.reportWhetherUpgradeCanStart(ctx, flags.scriptUrl)
  })
}

/** Returns a context that never waits twice for an unreachable node. Use it only for a single pass of checks. */
export function withoutLoginRetries(ctx: ClusterContext): ClusterContext {
  const unreachableErrorByNode = new Map<string, NodeUnreachableError>()
  const connectOrFailFast: ClusterContext['hosts']['host'] = async nodeName => {
    if (unreachableErrorByNode.has(nodeName)) throw unreachableErrorByNode.get(nodeName)
    return ctx.hosts.host(nodeName).catch((error: unknown) => {
      if (error instanceof NodeUnreachableError) unreachableErrorByNode.set(nodeName, error)
      throw error
    })
  }
  return { ...ctx, hosts: { ...ctx.hosts, host: connectOrFailFast }, cache: new Map() }
}

const defaultPeriod = '24h'

/**
 * Returns the history for `--since` and `--record`.
 * @throws DcosctlError USAGE for an invalid duration, REFUSED if there is nothing to compare with
 */
export async function loadCheckHistory(
  clusterName: string,
  { since: sinceDuration, record: shouldRecord }: { readonly since?: string | undefined; readonly record: boolean },
  environment: StateFolderEnvironment,
): Promise<CheckHistory> {
  const periodSeconds = parseDuration(sinceDuration ?? defaultPeriod)
  if (!periodSeconds) throw usageError(`${sinceDuration} is not a duration such as 90m, 24h or 7d.`)

  const pastMetricsReadings = await metricsHistoryFile.read(environment, clusterName)
  if (sinceDuration !== undefined && !shouldRecord && pastMetricsReadings.length === 0)
    throw refusedError(
      `No numbers of ${clusterName} were recorded on this host yet, so there is nothing to compare with.`,
      suggest`nightly backups record them:  dcosctl backup schedule --help`,
      suggest`or record them now, and compare later:  dcosctl check --record`,
    )

  const saveMetrics = async (dataSource: HealthCheckDataSource) =>
    metricsHistoryFile.record(environment, clusterName, await takeMetricsReading(dataSource))
  const history = { past: pastMetricsReadings, periodSeconds }
  return shouldRecord ? { ...history, saveMetrics } : history
}

// Runs `dcosctl check`.

import { setTimeout as pause } from 'node:timers/promises'
import { isVerbose } from '../../base/debug-log.ts'
import { refusedError, usageError } from '../../base/errors.ts'
import { isSeverityAtLeast, type Severity } from '../../base/findings.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { formatBulletPoints } from '../../base/text/wrap.ts'
import type { CommandReport } from '../../cli/base-command.ts'
import { assertClusterHasFeature } from '../../cli/cluster-kinds.ts'
import { NodeUnreachableError } from '../../clients/ssh/errors.ts'
import { parseDuration } from '../../cluster/config/duration.ts'
import { listConfigLocations, loadClusterFile } from '../../cluster/config/load.ts'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { StateFolderEnvironment } from '../../cluster/context/history-file.ts'
import { type ConfigFlag, loadConfig } from '../../cluster/context/open-store.ts'
import { startAgentLoginsInBackground } from '../../cluster/discovery/sample-agents.ts'
import { reuseZookeeperSession } from '../../cluster/discovery/zookeeper-session.ts'
import { withCluster, withClusterFromFile } from '../../cluster/open.ts'
import { recordFreeSpace } from '../../operations/disk/growth.ts'
import type { reportWhetherUpgradeCanStart } from '../../runs/before-upgrade.ts'
import { formatCauseSection, listSuggestedCommandsForCauses } from '../causes/format-causes.ts'
import { toCheckCommandJson } from '../json.ts'
import { getHealthStrategyForClusterKind } from '../strategy.ts'
import { askHealthChecks, waitBeforeRecheck } from './ask-in-parallel.ts'
import {
  failedChecksError,
  formatAdviceForNonFatalFindings,
  formatCheckTable,
  formatFailedChecksPage,
  withoutRepeatedLoginErrors,
} from './format-results.ts'
import type { CheckHistory, HealthCheck, HealthCheckResult } from './health-check.ts'
import type { HealthCheckDataSource } from './health-check-data.ts'
import { metricsHistoryFile } from './history.ts'
import { buildTimestampGauge, formatChecksAsJunit, formatChecksAsPrometheus } from './machine-formats.ts'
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
  readonly format: 'text' | 'prometheus' | 'junit'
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
  const { name, all, format, colours } = flags
  const configPromise = loadConfig(flags)
  // Report an unknown check name before a missing cluster file.
  const clusterKind = (await configPromise.catch(() => undefined))?.kind
  const chosenChecks = selectHealthChecks(name, all, flags.since !== undefined, clusterKind)
  const hasBasicChecks = chosenChecks.some(({ isBasic }) => isBasic)
  // A basic check that is run by name fails at any severity, because scripts wait with `until dcosctl check
  // one-version`.
  const failOnSeverity = flags.failOn ?? (name !== undefined && hasBasicChecks ? 'note' : 'error')
  return withClusterFromFile(await configPromise, async baseCtx => {
    const ctx = all ? baseCtx : withoutLoginRetries(baseCtx)
    const { cluster: clusterIdentity } = ctx.file
    if (flags.record || flags.since !== undefined) assertClusterHasFeature(ctx.file, 'dcos', 'A history of numbers')
    const strategy = getHealthStrategyForClusterKind(ctx)
    const savedHistory = await loadCheckHistory(clusterIdentity.name, flags, process.env)
    const { history, gauges } =
      all && format === 'prometheus' ? await strategy.withGauges(savedHistory) : { history: savedHistory, gauges: [] }
    const runnable = history.past.length > 0 || !all ? chosenChecks : chosenChecks.filter(({ overTime }) => !overTime)
    const executeChecks = (checks: readonly HealthCheck[]) =>
      reuseZookeeperSession(ctx, () => runHealthChecks(ctx, checks, history, all ? waitBeforeRecheck : undefined))
    if (name === undefined && hasBasicChecks) startAgentLoginsInBackground(ctx)
    const shouldDiagnose = name === undefined && hasBasicChecks && format === 'text'
    const pendingLosses =
      name === undefined && hasBasicChecks && !all && format === 'text' ? findUnnoticedBackupFailures(ctx) : []
    const pendingLossResults = name === undefined && hasBasicChecks && !all ? runLossChecks(ctx) : undefined
    const pendingQuorumGauges = format === 'prometheus' ? collectQuorumGauges(ctx, runnable) : []
    const { checks: chosenResults, causes } = shouldDiagnose
      ? await runChecksWithDiagnosis(ctx, runnable, executeChecks)
      : { checks: await executeChecks(runnable), causes: [] }
    const hasFailed = chosenResults.some(({ healthy, severity }) => !healthy && severity === 'error')
    // Beside a failure, a person need not wait for the store. A script would take a check that is left out for passed.
    const mayLeaveOutLosses = hasFailed && format === 'text' && !flags.isJson
    const unlessSlow = <T>(pending: Promise<readonly T[]> | readonly T[]) =>
      mayLeaveOutLosses ? Promise.race([pending, pause(1000, [], { ref: false })]) : pending
    const [lossResults, silentLosses, quorumGauges] = await Promise.all([
      unlessSlow(pendingLossResults ?? []),
      unlessSlow(pendingLosses),
      pendingQuorumGauges,
    ])
    const results = [...chosenResults, ...lossResults.filter(({ unknown }) => !(unknown && mayLeaveOutLosses))]
    if (flags.record) await recordFreeSpace(ctx, [...ctx.nodes.keys()], process.env)

    const resultsWithoutCause = results.filter(({ cause }) => cause === undefined)
    const [suggestions, failureReason] = await strategy.explainFailures(ctx, resultsWithoutCause)
    const error = failedChecksError(clusterIdentity.name, results, failOnSeverity, suggestions, failureReason, causes)
    const warningLines = all || error ? [] : formatAdviceForNonFatalFindings(results, failOnSeverity, '\nWhat to do:')
    // The table would only repeat the cause, and push it off a terminal.
    const shouldHideCheckTable =
      process.stdout.isTTY &&
      !isVerbose() &&
      error !== undefined &&
      causes.length > 0 &&
      results.every(({ healthy, severity, cause }) => healthy || cause || !isSeverityAtLeast(severity, failOnSeverity))
    const rows = withoutRepeatedLoginErrors(results, causes)
    const rendererByFormat = {
      prometheus: () =>
        formatChecksAsPrometheus(clusterIdentity, results, [
          buildTimestampGauge(clusterIdentity, new Date()),
          ...quorumGauges,
          ...gauges,
        ]),
      junit: () => formatChecksAsJunit(clusterIdentity.name, results, failOnSeverity),
      text: () =>
        [
          ...formatCauseSection([...causes, ...silentLosses]),
          all
            ? formatFailedChecksPage(rows, failOnSeverity, colours)
            : shouldHideCheckTable
              ? 'To see each check, add --verbose.'
              : formatCheckTable(rows, colours),
          ...warningLines,
          ...(silentLosses.length > 0
            ? ['', 'About backups, try this:', ...formatBulletPoints(listSuggestedCommandsForCauses(silentLosses))]
            : []),
        ].join('\n'),
    }
    return {
      text: rendererByFormat[format](),
      json: toCheckCommandJson(clusterIdentity, error === undefined, results, [...causes, ...silentLosses]),
      error,
    }
  })
}

/** Returns the checks for losses that fail, or could not be answered. A store that can't be read is named once. */
async function runLossChecks(ctx: ClusterContext): Promise<readonly HealthCheckResult[]> {
  if (!ctx.file.store) return []
  const lossChecks = selectHealthChecks(undefined, true, false, ctx.file.kind).filter(({ findsLoss }) => findsLoss)
  const results = await askHealthChecks(ctx, lossChecks)
  return results.filter(
    ({ healthy, severity, observed }, index) =>
      !healthy && severity !== 'note' && results.findIndex(other => other.observed === observed) === index,
  )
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
  return { past: pastMetricsReadings, periodSeconds, ...(shouldRecord ? { saveMetrics } : {}) }
}

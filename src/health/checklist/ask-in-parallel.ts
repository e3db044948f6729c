// Runs health checks in parallel, each with its own time limit.

import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage, findErrorSuggestion, OperationError, truncateMessage } from '../../base/errors.ts'
import { maxParallelNodes } from '../../base/parallel.ts'
import { withWaitIndicator } from '../../base/text/waiting.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { discoverAgents } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { provesServiceDown } from '../../cluster/discovery/outage.ts'
import { enableLongerResponseCaching } from '../../cluster/discovery/request-cache.ts'
import { awaitUnlessAborted } from '../../engine/countdown.ts'
import { keepItemsSupportedByCluster } from '../../plan/facts/cluster-kind.ts'
import type { CheckHistory, HealthCheck, HealthCheckResult, HealthFinding } from './health-check.ts'
import { createHealthCheckDataSource } from './health-check-data.ts'

/** Returns the timeout for one check: a minute, plus three seconds for each batch of nodes. */
export const getCheckTimeoutMs = (nodes: number): number => 60_000 + Math.floor(nodes / maxParallelNodes) * 3_000

/** Runs the given checks in parallel and returns their results in the same order. */
export async function askHealthChecks(
  ctx: ClusterContext,
  checks: readonly HealthCheck[],
  { saveMetrics, ...checkHistory }: CheckHistory = { past: [], periodSeconds: 0 },
  waitToRecheck?: WaitBeforeRecheck,
): Promise<readonly HealthCheckResult[]> {
  enableLongerResponseCaching(ctx)
  const [agentDiscovery] = keepItemsSupportedByCluster(ctx.file, [{ needs: 'mesos', discoverAgents }] as const)
  // Without a leading master the agents can't be listed, so they are not checked.
  const discoverAgentsPromise = agentDiscovery?.discoverAgents(ctx).catch(() => [])
  const onRequestTimeoutsMs = checks.map(({ onRequest }) => onRequest?.timeoutMs ?? 0)
  const timeoutMsPromise = Promise.resolve(discoverAgentsPromise).then(discoveredAgents =>
    Math.max(getCheckTimeoutMs(listMasterNames(ctx).length + (discoveredAgents?.length ?? 0)), ...onRequestTimeoutsMs),
  )
  const startAttempt = () => {
    const signal = abortAfter(timeoutMsPromise)
    const observed = createHealthCheckDataSource(ctx, signal, checkHistory)
    return { observed, answer: (check: HealthCheck, limit: number) => awaitFinding(check.ask(observed, limit), signal) }
  }
  const sharedAttempt = startAttempt()
  const { limits } = ctx.file.checks
  const checkResults = await Promise.all(
    checks.map(async (check): Promise<HealthCheckResult> => {
      const { id, title, category, severity, source } = check
      const checkStartMs = performance.now()
      const checkThreshold = limits[id] ?? check.limit?.usual ?? 0
      const runAttempt = (isFirst: boolean) => (isFirst ? sharedAttempt : startAttempt()).answer(check, checkThreshold)
      const { passed: healthy, suggestion, ...finding } = await runCheckWithRetries(check, runAttempt, waitToRecheck)
      const truncatedMessage = truncateMessage(finding.observed)
      const next = finding.next ?? (suggestion ? [suggestion] : [])
      const seconds = Math.round(performance.now() - checkStartMs) / 1000
      return { id, title, category, severity, healthy, ...finding, observed: truncatedMessage, next, source, seconds }
    }),
  )
  await Promise.all([discoverAgentsPromise, saveMetrics?.(sharedAttempt.observed)])
  return checkResults
}

/** The time counts from when it is known, so that checks need not wait for that. */
function abortAfter(timeoutMsPromise: Promise<number>): AbortSignal {
  const abortController = new AbortController()
  void timeoutMsPromise.then(timeLimitMs => {
    const timeoutSignal = AbortSignal.timeout(timeLimitMs)
    const forwardAbort = () => abortController.abort(timeoutSignal.reason)
    if (timeoutSignal.aborted) forwardAbort()
    else timeoutSignal.addEventListener('abort', forwardAbort)
  })
  return abortController.signal
}

/** Waits for a check's finding. An exception or a timeout becomes a failed finding with the reason. */
async function awaitFinding(pendingFinding: Promise<HealthFinding>, abortSignal: AbortSignal): Promise<HealthFinding> {
  try {
    const settledFinding = await awaitUnlessAborted(pendingFinding, abortSignal)
    if (settledFinding) return settledFinding.value
    throw new OperationError('no answer within the time limit')
  } catch (error) {
    const suggestion = findErrorSuggestion(error)
    const unknownField = !provesServiceDown(error) && ({ unknown: true } as const)
    return {
      passed: false,
      ...unknownField,
      observed: errorMessage(error),
      expected: 'an answer',
      ...(suggestion && { suggestion }),
    }
  }
}

/** Waits the given number of seconds before check `checkId` is repeated. */
type WaitBeforeRecheck = (delaySeconds: number, checkId: string) => Promise<void>

/**
 * Runs a check until it passes or runs out of attempts, and returns the last finding: an election takes seconds, and a
 * queue may clear in a minute.
 * @param waitToRecheck undefined to disable retries
 */
async function runCheckWithRetries(
  { id, looks: retrySpec }: Pick<HealthCheck, 'id' | 'looks'>,
  runAttempt: (isFirstAttempt: boolean) => Promise<HealthFinding>,
  waitToRecheck: WaitBeforeRecheck | undefined,
): Promise<HealthFinding> {
  let finding = await runAttempt(true)
  if (finding.passed || !retrySpec || !waitToRecheck) return finding
  for (let attemptCount = 1; !finding.passed && attemptCount < retrySpec.times; attemptCount++) {
    await waitToRecheck(retrySpec.apart, id)
    finding = await runAttempt(false)
  }
  if (finding.passed) return finding
  return {
    ...finding,
    observed: `${finding.observed}, ${retrySpec.times} times in ${(retrySpec.times - 1) * retrySpec.apart} s`,
  }
}

export const waitBeforeRecheck: WaitBeforeRecheck = (delaySeconds, checkId) =>
  withWaitIndicator('a second look at', checkId, pause(delaySeconds * 1000))

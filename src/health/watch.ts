// `dcosctl status --watch`: refreshes and redraws the status page until the operator quits.
import { setTimeout as pause } from 'node:timers/promises'
import { usageError } from '../base/errors.ts'
import { defaultWrapColumns } from '../base/text/wrap.ts'
import { openFullScreenDisplay } from '../cli/progress/full-screen.ts'
import { watchForWriteFailure } from '../cli/progress/stream-failure.ts'
import { parseDurationFlag } from '../cluster/config/duration-flag.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { awaitUnlessAborted } from '../engine/countdown.ts'
import { type InterruptListener, listenForInterrupts } from '../runs/interruption.ts'
import { type CachedQuery, createCachedQuery } from './cached-query.ts'
import { runHealthChecks } from './check.ts'
import { dcosHealthChecks } from './checks/index.ts'
import { type ClusterStatus, getQueryValueIfAnswered, type HealthChecksSummary } from './cluster-status.ts'
import { createStatusPoller } from './status.ts'
import { buildStatusBlocks, fitBlocksToHeight } from './status-page.ts'

/**
 * The health checks that `status --watch` skips: `one-version` logs in to every agent, and the page shows deployments
 * anyway.
 */
const excludedCheckIds = ['one-version', 'no-deployments']
const watchedChecks = dcosHealthChecks.filter(({ id, isBasic }) => isBasic && !excludedCheckIds.includes(id))

/** Milliseconds between two rounds of checks. */
const checksIntervalMs = 30_000

/**
 * Returns the refresh interval in seconds.
 * @throws DcosctlError USAGE
 */
export function parseWatchIntervalSeconds(stream: { readonly isTTY?: boolean }, text: string): number {
  if (!stream.isTTY) throw usageError('--watch needs a terminal.', 'print the page once:  dcosctl status')
  const intervalSeconds = parseDurationFlag('every', text)
  if (intervalSeconds < 1) throw usageError(`--every ${text} is too often.`, 'ask once a second at most:  --every 1s')
  return intervalSeconds
}

/** Redraws the status page until it is interrupted. Returns the last status, if there was one. */
export async function watchStatus(
  ctx: ClusterContext,
  stream: NodeJS.WriteStream,
  intervalSeconds: number,
  { stop: interrupted, off }: Pick<InterruptListener, 'stop' | 'off'> = listenForInterrupts(),
): Promise<ClusterStatus | undefined> {
  const stop = AbortSignal.any([interrupted, watchForWriteFailure(stream)])
  const timeoutMs = intervalSeconds * 1000
  const ask = createStatusPoller(ctx, timeoutMs)
  const askChecks = createCachedQuery(() => summarizeChecks(ctx), { timeoutMs, maxAgeMs: checksIntervalMs })
  const screen = openFullScreenDisplay(stream)
  let last: ClusterStatus | undefined

  const draw = () =>
    screen.draw(formatWatchPage(ctx.file.cluster.name, last, { now: new Date(), intervalSeconds }, stream.rows))
  stream.on('resize', draw)
  try {
    draw()
    while (!stop.aborted) {
      const round = pause(timeoutMs, undefined, { signal: stop }).catch(() => undefined)
      const status = (await awaitUnlessAborted(getStatusWithChecks(ask, askChecks, new Date()), stop))?.got
      if (!status) break
      last = status
      draw()
      await round
    }
    return last
  } finally {
    stream.off('resize', draw)
    screen.close()
    off() // Stop handling interrupts, so that a second Ctrl-C kills the process if connections don't close.
  }
}

async function summarizeChecks(ctx: ClusterContext): Promise<HealthChecksSummary> {
  const checks = await runHealthChecks(ctx, watchedChecks)
  return {
    at: new Date(),
    all: checks.length,
    failed: checks
      .filter(({ healthy }) => !healthy)
      .map(({ id, saw, unknown }) => ({ id, saw, ...(unknown && { unknown }) })),
  }
}

/**
 * Returns the status with the check results. During a run, failed checks get no suggestion: the run stops services on
 * purpose.
 */
async function getStatusWithChecks(
  ask: (now: Date) => Promise<ClusterStatus>,
  askChecks: CachedQuery<HealthChecksSummary>,
  now: Date,
): Promise<ClusterStatus> {
  const [status, checks] = await Promise.all([ask(now), askChecks(now)])
  const isIdle = getQueryValueIfAnswered(status.lock) === null
  const isWrong = (getQueryValueIfAnswered(checks)?.failed.length ?? 0) > 0
  const next = status.next.length === 0 && isIdle && isWrong ? ['find out what is wrong:  dcosctl check'] : status.next
  return { ...status, checks, next }
}

function formatWatchPage(
  cluster: string,
  status: ClusterStatus | undefined,
  { now, intervalSeconds }: { readonly now: Date; readonly intervalSeconds: number },
  rows: number,
): readonly string[] {
  const time = `${now.toISOString().slice(11, 19)} UTC`
  const how = `every ${intervalSeconds} s, Ctrl-C to quit`
  const head = [`${cluster}, ${time}`.padEnd(defaultWrapColumns - how.length) + how, '']
  return [
    ...head,
    ...(status ? fitBlocksToHeight(buildStatusBlocks(status, now), rows - head.length) : ['Asking the cluster …']),
  ]
}

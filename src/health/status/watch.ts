// `dcosctl status --watch`: refreshes and redraws the status page until the operator quits.

import { setTimeout as pause } from 'node:timers/promises'
import { usageError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { defaultWrapColumns } from '../../base/text/wrap.ts'
import { openFullScreenDisplay } from '../../cli/progress/full-screen.ts'
import { watchForWriteFailure } from '../../cli/progress/stream-failure.ts'
import { parseDurationFlag } from '../../cluster/config/duration-flag.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { awaitUnlessAborted } from '../../engine/countdown.ts'
import { type InterruptListener, listenForInterrupts } from '../../runs/interruption.ts'
import { getHealthStrategyForClusterKind } from '../strategy.ts'
import { QueryCache } from './cached-query.ts'
import type { CollectedStatus } from './collectors.ts'
import { buildStatusBlocks, fitBlocksToHeight } from './page.ts'

/**
 * Returns the refresh interval in seconds.
 * @throws DcosctlError USAGE
 */
export function parseWatchIntervalSeconds(outputStream: { readonly isTTY?: boolean }, everyFlagValue: string): number {
  if (!outputStream.isTTY) throw usageError('--watch needs a terminal.', suggest`print the page once:  dcosctl status`)
  const intervalSeconds = parseDurationFlag('every', everyFlagValue)
  if (intervalSeconds < 1)
    throw usageError(`--every ${everyFlagValue} is too often.`, suggest`ask once a second at most:  --every 1s`)
  return intervalSeconds
}

/** Redraws the status page until it is interrupted. Returns the last status, if there was one. */
export async function watchStatus(
  ctx: ClusterContext,
  terminal: NodeJS.WriteStream,
  intervalSeconds: number,
  { stop: interruptSignal, off }: Pick<InterruptListener, 'stop' | 'off'> = listenForInterrupts(),
): Promise<CollectedStatus | undefined> {
  const stopSignal = AbortSignal.any([interruptSignal, watchForWriteFailure(terminal)])
  const intervalMs = intervalSeconds * 1000
  const { collect } = await getHealthStrategyForClusterKind(ctx).loadStatusCollector()
  const queryCache = new QueryCache()
  const collectStatus = (now: Date) =>
    collect(ctx, now, { checkMode: 'repeated', findsChanges: true, query: queryCache.startRound(now, intervalMs) })
  const screen = openFullScreenDisplay(terminal)
  let lastStatus: CollectedStatus | undefined

  const drawStatusPage = () =>
    screen.draw(formatWatchPage(ctx.file.cluster.name, lastStatus, { now: new Date(), intervalSeconds }, terminal.rows))
  terminal.on('resize', drawStatusPage)
  try {
    drawStatusPage()
    while (!stopSignal.aborted) {
      const refreshDelayPromise = pause(intervalMs, undefined, { signal: stopSignal }).catch(() => undefined)
      const collectedStatus = (await awaitUnlessAborted(collectStatus(new Date()), stopSignal))?.value
      if (!collectedStatus) break
      lastStatus = collectedStatus
      drawStatusPage()
      await refreshDelayPromise
    }
    return lastStatus
  } finally {
    terminal.off('resize', drawStatusPage)
    screen.close()
    off() // Stop handling interrupts, so that a second Ctrl-C kills the process if connections don't close.
  }
}

function formatWatchPage(
  clusterName: string,
  collectedStatus: CollectedStatus | undefined,
  { now, intervalSeconds }: { readonly now: Date; readonly intervalSeconds: number },
  terminalHeight: number,
): readonly string[] {
  const clockText = `${now.toISOString().slice(11, 19)} UTC`
  const refreshHint = `every ${intervalSeconds} s, Ctrl-C to quit`
  const headerLines = [`${clusterName}, ${clockText}`.padEnd(defaultWrapColumns - refreshHint.length) + refreshHint, '']
  return [
    ...headerLines,
    ...(collectedStatus
      ? fitBlocksToHeight(buildStatusBlocks(collectedStatus.layOut(now)), terminalHeight - headerLines.length)
      : ['Asking the cluster …']),
  ]
}

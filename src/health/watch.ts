// `dcosctl status --watch`: refreshes and redraws the status page until the operator quits.
import { setTimeout as pause } from 'node:timers/promises'
import { wrongUsage } from '../base/errors.ts'
import { textColumns } from '../base/text/wrap.ts'
import { pageScreen } from '../cli/progress/page-screen.ts'
import { watchForWriteFailure } from '../cli/progress/write-to.ts'
import { durationOf } from '../cluster/config/duration-flag.ts'
import type { World } from '../cluster/context/world.ts'
import { unlessAborted } from '../engine/countdown.ts'
import { type Listening, listen } from '../runs/interruption.ts'
import { type AskAgain, askAgain } from './ask-again.ts'
import { runHealthChecks } from './check.ts'
import { healthChecks } from './checks/index.ts'
import { type CheckedHealth, type ClusterStatus, knownNow } from './cluster-status.ts'
import { statusRounds } from './status.ts'
import { fitted, statusBlocks } from './status-page.ts'

/** Checks to skip: `one-version` logs in to every agent, and the page shows deployments anyway. */
const leftOut = ['one-version', 'no-deployments']
const watched = healthChecks.filter(({ id, isBasic }) => isBasic && !leftOut.includes(id))

/** Milliseconds between two rounds of checks. */
const checksIntervalMs = 30_000

/**
 * Returns the refresh interval in seconds.
 * @throws DcosctlError USAGE
 */
export function roundsEvery(stream: { readonly isTTY?: boolean }, text: string): number {
  if (!stream.isTTY) throw wrongUsage('--watch needs a terminal.', 'print the page once:  dcosctl status')
  const intervalSeconds = durationOf('every', text)
  if (intervalSeconds < 1) throw wrongUsage(`--every ${text} is too often.`, 'ask once a second at most:  --every 1s')
  return intervalSeconds
}

/** Redraws the status page until it is interrupted. Returns the last status, if there was one. */
export async function watchStatus(
  world: World,
  stream: NodeJS.WriteStream,
  intervalSeconds: number,
  { stop: interrupted, off }: Pick<Listening, 'stop' | 'off'> = listen(),
): Promise<ClusterStatus | undefined> {
  const stop = AbortSignal.any([interrupted, watchForWriteFailure(stream)])
  const timeoutMs = intervalSeconds * 1000
  const ask = statusRounds(world, timeoutMs)
  const askChecks = askAgain(() => failedChecks(world), { timeoutMs, maxAgeMs: checksIntervalMs })
  const screen = pageScreen(stream)
  let last: ClusterStatus | undefined

  const draw = () =>
    screen.draw(watchLines(world.file.cluster.name, last, { now: new Date(), intervalSeconds }, stream.rows))
  stream.on('resize', draw)
  try {
    draw()
    while (!stop.aborted) {
      const round = pause(timeoutMs, undefined, { signal: stop }).catch(() => undefined)
      const status = (await unlessAborted(statusNow(ask, askChecks, new Date()), stop))?.got
      if (!status) break
      last = status
      draw()
      await round
    }
    return last
  } finally {
    stream.off('resize', draw)
    screen.close()
    off() // Lets a second Ctrl-C kill the process if connections don't close.
  }
}

async function failedChecks(world: World): Promise<CheckedHealth> {
  const checks = await runHealthChecks(world, watched)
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
async function statusNow(
  ask: (now: Date) => Promise<ClusterStatus>,
  askChecks: AskAgain<CheckedHealth>,
  now: Date,
): Promise<ClusterStatus> {
  const [status, checks] = await Promise.all([ask(now), askChecks(now)])
  const isIdle = knownNow(status.lock) === null
  const isWrong = (knownNow(checks)?.failed.length ?? 0) > 0
  const next = status.next.length === 0 && isIdle && isWrong ? ['find out what is wrong:  dcosctl check'] : status.next
  return { ...status, checks, next }
}

function watchLines(
  cluster: string,
  status: ClusterStatus | undefined,
  { now, intervalSeconds }: { readonly now: Date; readonly intervalSeconds: number },
  rows: number,
): readonly string[] {
  const time = `${now.toISOString().slice(11, 19)} UTC`
  const how = `every ${intervalSeconds} s, Ctrl-C to quit`
  const head = [`${cluster}, ${time}`.padEnd(textColumns - how.length) + how, '']
  return [...head, ...(status ? fitted(statusBlocks(status, now), rows - head.length) : ['Asking the cluster …'])]
}

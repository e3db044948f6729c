// Handles Ctrl-C and other signals. The first stops the run at the next safe point, and the second exits at once.

import { DcosctlError } from '../base/errors.ts'
import { isSighupIgnored } from '../base/nohup.ts'
import { suggest } from '../base/text/suggestion.ts'
import type { InterruptSignals } from '../engine/ports.ts'

/** The reason to report for each signal. Ctrl-C needs none, since it is the operator's own decision. */
const reasons = {
  SIGINT: undefined,
  SIGTERM: 'dcosctl received SIGTERM',
  SIGHUP: 'dcosctl received SIGHUP (its terminal was closed)',
} as const

type Signal = keyof typeof reasons

const listHandledSignals = (): readonly Signal[] =>
  isSighupIgnored(process.env) ? ['SIGINT', 'SIGTERM'] : ['SIGINT', 'SIGTERM', 'SIGHUP']

const runListeners = new Set<unknown>()

/** Calls back on the first signal that no run handles; the next one kills. Returns the function that ends this. */
export function onSignalOutsideRun(callback: (reason: string) => void): () => void {
  const off = (): void => {
    for (const signalName of listHandledSignals()) process.off(signalName, onSignal)
  }
  function onSignal(signalName: Signal): void {
    if (runListeners.size > 0) return
    off()
    if (signalName === 'SIGHUP') process.on(signalName, () => {})
    callback(reasons[signalName] ?? 'dcosctl received Ctrl-C')
  }
  for (const signalName of listHandledSignals()) process.on(signalName, onSignal)
  return off
}

/** Waits that long, or until a signal comes. Returns the signal's reason. */
export async function pauseUntilSignal(delayMs: number): Promise<string | undefined> {
  const { promise, resolve } = Promise.withResolvers<string | undefined>()
  const timer = setTimeout(() => resolve(undefined), delayMs)
  const stopListening = onSignalOutsideRun(resolve)
  return promise.finally(() => {
    clearTimeout(timer)
    stopListening()
  })
}

export interface InterruptListener extends InterruptSignals {
  off(): void
}

/**
 * Starts handling Ctrl-C, SIGTERM and SIGHUP. Call this before taking the lock, so that no signal kills the process
 * while it holds the lock.
 */
export function listenForInterrupts(): InterruptListener {
  const handledSignalNames = listHandledSignals()
  const stopController = new AbortController()
  const detachController = new AbortController()
  let firstSignalName: Signal | undefined

  function onSignal(signalName: Signal): void {
    firstSignalName ??= signalName
    if (signalName === 'SIGHUP') {
      // A closed terminal sends SIGHUP twice, through the shell and through the kernel. The second one must neither
      // detach from the step nor kill the process during clean-up.
      process.on(signalName, () => {}).off(signalName, onSignal)
      stopController.abort()
    } else (stopController.signal.aborted ? detachController : stopController).abort()
  }

  runListeners.add(onSignal)
  for (const signalName of handledSignalNames) process.on(signalName, onSignal)
  return {
    stop: stopController.signal,
    detach: detachController.signal,
    get reason() {
      return firstSignalName && reasons[firstSignalName]
    },
    off: () => {
      runListeners.delete(onSignal)
      for (const signalName of handledSignalNames) process.off(signalName, onSignal)
    },
  }
}

/**
 * Runs the clean-up of an earlier run. That handles signals itself and goes on to its end, so without this, the command
 * would then start its own run as if none had come.
 * @throws DcosctlError INTERRUPTED
 */
export async function cleanUpOrStop(cleanUpEarlierRun: () => Promise<unknown>): Promise<void> {
  const interruptListener = listenForInterrupts()
  await cleanUpEarlierRun().finally(interruptListener.off)
  if (!interruptListener.stop.aborted) return
  throw new DcosctlError('INTERRUPTED', {
    what: `${interruptListener.reason ?? 'You pressed Ctrl-C'} while an earlier run was being ended.`,
    state: 'No new run was started.',
    next: [suggest`see that run:  dcosctl run list`, 'to go on, run this command again'],
  })
}

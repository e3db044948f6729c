// Handles Ctrl-C and other signals: once stops at the next safe point, twice leaves at once.
import { isSighupIgnored } from '../base/nohup.ts'
import type { Interruption } from '../engine/ports.ts'

/** Ctrl-C has no reason of its own: it is the operator's decision. */
const reasons = {
  SIGINT: undefined,
  SIGTERM: 'dcosctl received SIGTERM',
  SIGHUP: 'dcosctl received SIGHUP (its terminal was closed)',
} as const

type Signal = keyof typeof reasons

export interface Listening extends Interruption {
  off(): void
}

/** Call it before taking the lock, so that no signal ends the process while it has it. */
export function listen(): Listening {
  const signals: readonly Signal[] = isSighupIgnored(process.env)
    ? ['SIGINT', 'SIGTERM']
    : ['SIGINT', 'SIGTERM', 'SIGHUP']
  const stop = new AbortController()
  const detach = new AbortController()
  let first: Signal | undefined

  function hear(signal: Signal): void {
    first ??= signal
    if (signal === 'SIGHUP') {
      // A closed terminal sends it twice, through the shell and through the kernel. The second one
      // must neither leave the step nor end the process while it cleans up.
      process.on(signal, () => {}).off(signal, hear)
      stop.abort()
    } else (stop.signal.aborted ? detach : stop).abort()
  }

  for (const signal of signals) process.on(signal, hear)
  return {
    stop: stop.signal,
    detach: detach.signal,
    get reason() {
      return first && reasons[first]
    },
    off: () => {
      for (const signal of signals) process.off(signal, hear)
    },
  }
}

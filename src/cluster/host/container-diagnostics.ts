// Tells from a container's state and log why its server does not run. Pure.

import type { KeyValues } from '../dcos/key-values.ts'
import { isErrorLine } from './log-patterns.ts'
import { type ProcessExit, quoteLastWords } from './unit-journal.ts'

/** What a JVM ends with when it is asked to. */
const exitCodesOfStop = ['0', '143']
/** A container that was restarted and has run for less than this is taken to fail again. */
const youngSeconds = 10

/** What systemd says of a unit, or a runtime of a container. */
export interface ServiceProcessDiagnostics {
  /** The name of its container, which then stands for the unit. */
  readonly container?: string
  /** Set if that container is gone, and no unit would make one. */
  readonly isLost?: true
  /** `restarting` means that the service exited or failed to start, and is being started again. */
  readonly state: 'running' | 'frozen' | 'restarting' | 'stopped'
  /** The time since the service started or stopped. */
  readonly seconds: number | undefined
  /** The last words of the process that ended, or else an error of a running one that does not listen. */
  readonly log: string | undefined
  readonly exit?: ProcessExit | undefined
}

/** Parses what `sayContainer` prints. Returns nothing if there is no container, or its runtime does not answer. */
export function parseContainerDiagnostics(
  { getValue, getValues }: KeyValues,
  redact: (logText: string) => string,
): Partial<ServiceProcessDiagnostics> {
  const [container, status, exitCode = '', wasOutOfMemory, restarts, ...times] = getValue('container')?.split(' ') ?? []
  if (!container || !/^[\w.-]+$/.test(container)) return {}
  if (status === 'unknown') return { container }
  const [sinceStart, sinceEnd] = times.map(
    time => Number(getValue('now')) - Date.parse(time.replaceAll('"', '')) / 1000,
  )
  const isUp = status === 'running' || status === 'paused'
  const isRestarting = status === 'restarting' || (isUp && Number(restarts) > 0 && (sinceStart ?? 0) < youngSeconds)
  const hasFailed = isRestarting || (status === 'exited' && !exitCodesOfStop.includes(exitCode))
  const lines = redact(getValues('journal container').join('\n')).split('\n')
  // The log of one that runs again ends with its next start.
  const end = isUp ? lines.findLastIndex(isErrorLine) + 1 : lines.length
  const excerpt = hasFailed ? quoteLastWords(lines.slice(0, end)) : undefined
  const exitText = wasOutOfMemory === 'true' ? 'out of memory' : isUp ? 'an error' : `exit ${exitCode}`
  const seconds = isUp ? sinceStart : status === 'exited' ? sinceEnd : undefined
  return {
    container,
    ...(getValue('containerLost') && { isLost: true }),
    state: isRestarting ? 'restarting' : status === 'paused' ? 'frozen' : isUp ? 'running' : 'stopped',
    seconds: Number.isFinite(seconds) ? Math.max(0, seconds ?? 0) : undefined,
    exit: hasFailed
      ? { exitText, secondsAgo: Math.max(0, sinceEnd || 0), exitCount: Number(restarts) || 1, excerpt }
      : undefined,
    log: excerpt,
  }
}

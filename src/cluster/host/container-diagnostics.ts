// Tells from a container's state and log why its server does not run. Pure.

import type { KeyValues } from '../dcos/key-values.ts'
import { isErrorLine } from './log-patterns.ts'
import { type ProcessExit, quoteLastWords } from './unit-journal.ts'

/** A JVM ends with one of these codes when it is asked to stop, so they show no failure. */
const exitCodesOfStop = ['0', '143']
/** A container that was restarted and has run for less than this is taken to fail again. */
const youngSeconds = 10

/** The state of a service's process, as systemd or a container's runtime tells it. */
export interface ServiceProcessDiagnostics {
  /** The name of the service's container, which then stands for the unit. */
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
  const facts: ContainerFacts = {
    status,
    isUp: status === 'running' || status === 'paused',
    exitCode,
    wasOutOfMemory: wasOutOfMemory === 'true',
    restartCount: Number(restarts),
    sinceStart,
    sinceEnd,
  }

  const logLines = redact(getValues('journal container').join('\n')).split('\n')
  const exit = hasFailed(facts) ? describeFailure(facts, logLines) : undefined
  return {
    container,
    ...(getValue('containerLost') && { isLost: true }),
    state: getState(facts),
    seconds: getSecondsInState(facts),
    exit,
    log: exit?.excerpt,
  }
}

/** The runtime's answer about a container. The times are in seconds. A number that can't be read is NaN. */
interface ContainerFacts {
  readonly status: string | undefined
  readonly isUp: boolean
  readonly exitCode: string
  readonly wasOutOfMemory: boolean
  readonly restartCount: number
  readonly sinceStart: number | undefined
  readonly sinceEnd: number | undefined
}

function isRestarting({ status, isUp, restartCount, sinceStart = 0 }: ContainerFacts): boolean {
  if (status === 'restarting') return true
  return isUp && restartCount > 0 && sinceStart < youngSeconds
}

function hasFailed(facts: ContainerFacts): boolean {
  if (isRestarting(facts)) return true
  return facts.status === 'exited' && !exitCodesOfStop.includes(facts.exitCode)
}

function getState(facts: ContainerFacts): ServiceProcessDiagnostics['state'] {
  if (isRestarting(facts)) return 'restarting'
  if (facts.status === 'paused') return 'frozen'
  return facts.isUp ? 'running' : 'stopped'
}

function getSecondsInState({ status, isUp, sinceStart, sinceEnd }: ContainerFacts): number | undefined {
  if (!isUp && status !== 'exited') return undefined
  const seconds = isUp ? sinceStart : sinceEnd
  if (seconds === undefined || !Number.isFinite(seconds)) return undefined
  return Math.max(0, seconds)
}

function describeFailure(facts: ContainerFacts, logLines: readonly string[]): ProcessExit {
  // The log of a container that runs again ends with its new start, so the quote ends at the last error.
  const end = facts.isUp ? logLines.findLastIndex(isErrorLine) + 1 : logLines.length
  return {
    exitText: describeExit(facts),
    secondsAgo: Math.max(0, facts.sinceEnd || 0),
    exitCount: facts.restartCount || 1,
    excerpt: quoteLastWords(logLines.slice(0, end)),
  }
}

function describeExit({ wasOutOfMemory, isUp, exitCode }: ContainerFacts): string {
  if (wasOutOfMemory) return 'out of memory'
  // The runtime forgets the exit code once the container runs again.
  if (isUp) return 'an error'
  return `exit ${exitCode}`
}

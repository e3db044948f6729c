// Reads from a unit's journal how its last process ended, and what that process said. systemd 219 has neither invocation
// ids nor a restart counter, so this goes by systemd's own messages (src/core/service.c, in 219 and 252).

import {
  abnormalExitText,
  fatalErrorPattern,
  isErrorLine,
  knownFaultPatterns,
  probedPortPattern,
} from './log-patterns.ts'

/** An end of the unit's process that nobody asked for. */
export interface ProcessExit {
  /** `exit 1` or `signal KILL`. */
  readonly exitText: string
  readonly secondsAgo: number
  /** The number of such ends since the unit was last stopped on purpose, within `exitWindowSeconds` before this one. */
  readonly exitCount: number
  /** True while it may only be waiting for other units, which it does by failing before its main process starts. */
  readonly mayBeWaiting?: boolean
  /** True if it has done only that since the boot, and not for long. */
  readonly isWaitingAtBoot?: boolean
  /** The most informative of the process's own last lines. */
  readonly excerpt: string | undefined
}

export interface UnitJournal {
  /** Undefined if there was none, or if the present process has clearly outlived the earlier ones. */
  readonly exit: ProcessExit | undefined
  /** A recent error that the present process has logged. */
  readonly recentError: string | undefined
  /** True if ZooKeeper has crashed recently while the unit's process, such as Exhibitor, went on. */
  readonly hasChildCrashed: boolean
}

export const exitWindowSeconds = 600
const errorWindowSeconds = 180
const maxWaitingSeconds = 240
const maxWaitingAtBootSeconds = 60

export interface ProcessLine {
  /** Seconds since the boot. */
  readonly uptimeSeconds: number
  readonly text: string
}

interface Entry extends ProcessLine {
  readonly isSystemd: boolean
}

/** One start of a unit, and all that was logged until the next. */
interface Attempt {
  readonly startedAt: number
  readonly logEntries: Entry[]
  end?: { readonly uptime: number; readonly exitText: string; readonly isBeforeMain: boolean }
  isStoppedOnPurpose?: true
}

/**
 * @param journalLines the entries that `journal` printed
 * @param redact removes secrets from a text. It gets whole lines together, since a secret may span several.
 * @param fileLines what the unit's processes have written to files. Its time tells of which start a line is.
 */
export function parseUnitJournal(
  journalLines: readonly string[],
  uptimeSeconds: number,
  redact: (logText: string) => string,
  fileLines: readonly ProcessLine[] = [],
): UnitJournal {
  const entries = addFileLines(journalLines.toReversed().flatMap(parseEntry), fileLines)
  const startAttempts = splitIntoAttempts(withoutProbes(entries))
  const currentAttempt = startAttempts.at(-1)
  const toRedactedLines = (entries: readonly Entry[]) => redact(entries.map(({ text }) => text).join('\n')).split('\n')
  const currentEntries = currentAttempt && !currentAttempt.end ? currentAttempt.logEntries : []
  const recentLogLines = currentEntries.some(({ uptimeSeconds: logged }) => uptimeSeconds - logged < errorWindowSeconds)
    ? toRedactedLines(currentEntries.filter(({ uptimeSeconds: logged }) => uptimeSeconds - logged < errorWindowSeconds))
    : []
  const errorLine = findKnownFault(recentLogLines) ?? recentLogLines.findLast(isErrorLine)
  const fails = listRelevantFailures(startAttempts, uptimeSeconds)
  const last = fails.at(-1)
  // The next start may have emptied the file with the last words, and be failing in the same way.
  const repeatedError = fileLines.length > 0 ? quoteFatalError(recentLogLines) : undefined
  const waitedSeconds = last?.end?.isBeforeMain ? uptimeSeconds - (fails[0]?.startedAt ?? 0) : Number.POSITIVE_INFINITY
  return {
    recentError: errorLine && toQuote(withRootException(errorLine, recentLogLines)),
    hasChildCrashed: recentLogLines.some(logLine => logLine.includes(abnormalExitText)),
    exit: last?.end && {
      exitText: last.end.exitText,
      secondsAgo: Math.max(0, uptimeSeconds - last.end.uptime),
      exitCount: fails.length,
      mayBeWaiting: waitedSeconds < maxWaitingSeconds,
      isWaitingAtBoot: waitedSeconds < maxWaitingAtBootSeconds && fails[0] === startAttempts[0],
      excerpt: quoteLastWords(toRedactedLines(last.logEntries)) ?? repeatedError,
    },
  }
}

function parseEntry(line: string): readonly Entry[] {
  const [, uptimeText, program, text] = /^\[ *(\d{1,12}\.\d{1,9})\] \S{1,255} (\S{1,255}): (.*)$/s.exec(line) ?? []
  return text === undefined ? [] : [{ uptimeSeconds: Number(uptimeText), isSystemd: program === 'systemd[1]', text }]
}

/** Lines from before the first entry are left out, since they may be of any earlier start. */
function addFileLines(journalEntries: readonly Entry[], fileLines: readonly ProcessLine[]): readonly Entry[] {
  if (fileLines.length === 0) return journalEntries

  const firstUptime = journalEntries[0]?.uptimeSeconds ?? 0
  const fileEntries = fileLines
    .filter(({ uptimeSeconds }) => uptimeSeconds >= firstUptime)
    .map((line): Entry => ({ ...line, isSystemd: false }))
  return [...journalEntries, ...fileEntries].toSorted((a, b) => a.uptimeSeconds - b.uptimeSeconds)
}

function withoutProbes(journalEntries: readonly Entry[]): readonly Entry[] {
  const probePattern = new RegExp(probedPortPattern)
  let inProbeNoise = false
  return journalEntries.filter(({ text }) => {
    inProbeNoise = probePattern.test(text) || (inProbeNoise && /^java\.io\.EOFException(: null)?$/.test(text))
    return !inProbeNoise
  })
}

function splitIntoAttempts(journalEntries: readonly Entry[]): readonly Attempt[] {
  const startAttempts: Attempt[] = []
  for (const journalEntry of journalEntries) {
    const { uptimeSeconds: entryUptime, isSystemd, text } = journalEntry
    let lastAttempt = startAttempts.at(-1)
    const isAttemptOver = lastAttempt?.end !== undefined || lastAttempt?.isStoppedOnPurpose
    if (!lastAttempt || (isAttemptOver && isSystemd && /^(Starting|Started|Dependency failed) /.test(text))) {
      lastAttempt = { startedAt: entryUptime, logEntries: [] }
      startAttempts.push(lastAttempt)
    }
    if (!isSystemd) lastAttempt.logEntries.push(journalEntry)
    else if (/^Stop(ping|ped) /.test(text)) {
      // systemd also logs these when it restarts a unit by itself, but then the end is known already.
      if (!lastAttempt.end) lastAttempt.isStoppedOnPurpose = true
    } else if (!lastAttempt.isStoppedOnPurpose) {
      const processEnd = parseEnd(text)
      if (processEnd) lastAttempt.end ??= { uptime: entryUptime, ...processEnd }
    }
  }
  return startAttempts
}

function parseEnd(text: string): Omit<NonNullable<Attempt['end']>, 'uptime'> | undefined {
  const [, mainOrControl, terminationKind, exitStatus, signalName] =
    /: (main|control) process exited, code=(\w{1,9}),? status=(\d{1,3})(?:\/(\w{1,20}))?/i.exec(text) ?? []
  if (mainOrControl) {
    const exitText = terminationKind === 'exited' ? `exit ${exitStatus}` : `signal ${signalName ?? exitStatus}`
    return { exitText, isBeforeMain: mainOrControl.toLowerCase() === 'control' }
  }
  if (/killed by the OOM killer/.test(text)) return { exitText: 'out of memory', isBeforeMain: false }
  if (text.startsWith('Dependency failed ')) return { exitText: 'a unit that it needs has failed', isBeforeMain: true }
  if (/operation timed out/.test(text)) return { exitText: 'timed out', isBeforeMain: true }
  const [, launchFailureReason] = /failed to run '[\w-]{1,20}' task: (.{1,60})/i.exec(text) ?? []
  if (launchFailureReason) return { exitText: launchFailureReason, isBeforeMain: true }
  // A process that exits with 0 gets no message of its own.
  return isRestartMessage(text) ? { exitText: 'exit 0', isBeforeMain: false } : undefined
}

/** Returns the failed attempts that explain the unit's present state, oldest first. */
function listRelevantFailures(attempts: readonly Attempt[], uptimeSeconds: number): readonly Attempt[] {
  const attemptsSinceStop = attempts.slice(attempts.findLastIndex(({ isStoppedOnPurpose }) => isStoppedOnPurpose) + 1)
  const lastEnd = attemptsSinceStop.findLast(({ end }) => end)?.end
  const currentAttempt = attemptsSinceStop.at(-1)
  if (!lastEnd || !currentAttempt) return []
  // DC/OS' units wait for each other by failing before their main process starts. Those ends count only among themselves.
  const failedAttempts = attemptsSinceStop.filter(
    ({ end }) => end && end.isBeforeMain === lastEnd.isBeforeMain && lastEnd.uptime - end.uptime <= exitWindowSeconds,
  )
  if (currentAttempt.end) return failedAttempts
  const longestRunSecs = Math.max(...failedAttempts.map(({ startedAt, end }) => (end?.uptime ?? startedAt) - startedAt))
  const stableSeconds = lastEnd.isBeforeMain ? longestRunSecs + 1 : Math.min(exitWindowSeconds, 2 * longestRunSecs + 10)
  return uptimeSeconds - currentAttempt.startedAt < stableSeconds ? failedAttempts : []
}

const findKnownFault = (logLines: readonly string[]): string | undefined =>
  knownFaultPatterns.map(faultPattern => logLines.findLast(line => new RegExp(faultPattern).test(line))).find(Boolean)

/** What glog, Java and Node.js print around a stack trace or an exit. */
const traceLinePattern = /^(\*\*\* |PC: |\.\.\. \d+ more|Node\.js v|\W*$|# +(-XX:|Executing ))|Exiting JVM with code/

/** What zkServer.sh prints whatever becomes of the server, also when a unit runs it to stop one that has ended. */
const startScriptPattern =
  /^(\/\S*\/java$|(ZooKeeper )?(remote )?JMX |Using config: |(Starting zookeeper \.\.\. )?(STARTED|FAILED TO START)?$|Stopping zookeeper |STOPPED$)|: kill: .* No such process$/

/** An error this close to a process's end is taken as its reason. Earlier ones are often harmless. */
const maxLinesAfterLastError = 5

export function quoteLastWords(processLogLines: readonly string[]): string | undefined {
  const messages = processLogLines.filter(line => !traceLinePattern.test(line) && !startScriptPattern.test(line))
  const lastLines = messages.slice(-maxLinesAfterLastError)
  const errorLine =
    findKnownFault(messages) ??
    lastLines.findLast(line => line.startsWith('Caused by: ')) ??
    lastLines.findLast(isErrorLine)
  return toQuote(errorLine === undefined ? messages.slice(-3) : withRootException(errorLine, messages)) || undefined
}

/** Unlike `quoteLastWords`, it passes over warnings, such as those about a peer that is down. */
export function quoteFatalError(logLines: readonly string[]): string | undefined {
  const messages = logLines.filter(line => !traceLinePattern.test(line))
  const isFatal = (line: string): boolean => new RegExp(fatalErrorPattern).test(line) && isErrorLine(line)
  const errorLine = findKnownFault(messages) ?? messages.findLast(isFatal)
  return errorLine && toQuote(withRootException(errorLine, messages))
}

const exceptionPattern = /^(Caused by: )?(\w{1,40}\.){1,12}\w{1,60}(Exception|Error)\b/

/** Java logs a message, then its exception, and then the causes of that one. The last is the root. */
function withRootException(errorLine: string, logLines: readonly string[]): readonly string[] {
  const later = logLines.slice(logLines.lastIndexOf(errorLine) + 1)
  const end = later.findIndex((line, i) => !exceptionPattern.test(line) || (i > 0 && !line.startsWith('Caused by: ')))
  const rootException = (end < 0 ? later : later.slice(0, end)).at(-1)
  return rootException === undefined || exceptionPattern.test(errorLine) ? [errorLine] : [errorLine, rootException]
}

const maxQuoteLength = 300

/** What glog, ZooKeeper's C client, log4j and the JVM put before a message: time, level, thread and class. */
const logPrefixPattern =
  /^# +|^[IWEF]\d{4,8} [\d:.]{8,15} +\d+ \S{1,80}\] |^[\d :,-]{23}:\S{1,40}:ZOO_\S{1,80}: |^[\d :,-]{23} \[myid:\d{0,9}\] - [A-Z]{4,5} {1,2}\[.{1,200}?\] - /

/** Drops the logger's prefix, and shortens long lines in the middle: a chain of errors ends with its root. */
export function toQuote(logLines: readonly string[], maxLength = maxQuoteLength): string {
  const keptPerSide = Math.floor(maxLength / logLines.length / 2)
  return logLines
    .map(line => line.replace(logPrefixPattern, '').trim())
    .map(line => (line.length > 2 * keptPerSide ? `${line.slice(0, keptPerSide)} … ${line.slice(-keptPerSide)}` : line))
    .join(' | ')
}

/** What scripts/journal.sh needs. */
export const journalVariables = { knownFaults: [...knownFaultPatterns, abnormalExitText].join('|') }

/** True for the line in which systemd says that it starts a unit again. */
export const isRestartMessage = (text: string): boolean => /scheduling restart|Scheduled restart job/.test(text)

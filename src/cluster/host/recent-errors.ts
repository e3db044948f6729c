// Finds the errors that a node's journal has logged in the last minutes, one of each kind.
import { readScript, withVariables } from '../../base/shell/script.ts'
import { parseKeyValues } from '../dcos/key-values.ts'
import { knownFaultPatterns, probedPortPattern } from './log-patterns.ts'
import { type ProcessLine, toQuote } from './unit-journal.ts'

const windowSeconds = 180
const problemPattern =
  'WARN|ERROR|FATAL|[Ee]rror|Exception|[Ff]ail|[Rr]efus|[Dd]enied|[Tt]imed out|Killed|[Tt]oo many|xceed|Unable|[Cc]annot|[Cc]ould not|did not|[Nn]ot found|No such|ENOENT|dropping|: [WEF][0-9][0-9][0-9][0-9] | [WEC] [|] '

/** These log our own logins and scripts, and units that wait for each other by failing. */
const ignoredPrograms = 'sshd|sshd-session|sudo|su|runuser|systemd-logind|systemd'

export const recentErrorsScript = withVariables(readScript(import.meta, 'scripts/recent-errors.sh'), {
  trouble: [problemPattern, ...knownFaultPatterns].join('|'),
  ignoredPrograms,
  probedPort: probedPortPattern,
  windowSeconds,
})

/** Returns the input of that script, for the lines that ZooKeeper has written to files. */
export const formatAsJournal = (lines: readonly ProcessLine[]): Buffer =>
  Buffer.from(
    lines
      .toReversed()
      .map(({ uptimeSeconds, text }) => `[${uptimeSeconds.toFixed(3)}] host ZooKeeper: ${text}\n`)
      .join(''),
  )

export interface RecentError {
  readonly program: string
  readonly excerpt: string
  readonly count: number
}

const maxQuoteLength = 130

/**
 * Returns the errors that are new, the most telling first: known faults, and then what repeats most, as a lasting fault does.
 * @param healthySecondsAgo when the node was last known to be healthy. Errors that it had then are harmless.
 * @param redact removes secrets from a text
 */
export function parseRecentErrors(
  scriptOutput: string,
  healthySecondsAgo: number,
  redact: (logText: string) => string,
): readonly RecentError[] {
  const newErrors = parseKeyValues(scriptOutput).said.flatMap(([outputKey, lineValue]) => {
    const [, firstSecondsAgo, repeatCount, programName, logMessage] =
      (outputKey === 'error' && /^(-?\d{1,12}) (\d{1,9}) ([^\s[:]{1,40})(?:\[\d{1,9}\])?: (.+)$/s.exec(lineValue)) || []
    if (programName === undefined || logMessage === undefined || Number(firstSecondsAgo) > healthySecondsAgo) return []
    const isKnownFault = knownFaultPatterns.some(faultPattern => new RegExp(faultPattern).test(logMessage))
    return [{ program: programName, text: logMessage, count: Number(repeatCount), isKnown: isKnownFault }]
  })
  return newErrors
    .toSorted((a, b) => Number(b.isKnown) - Number(a.isKnown) || b.count - a.count)
    .slice(0, 10)
    .map(({ program, text, count }) => ({ program, count, excerpt: toQuote([redact(text)], maxQuoteLength) }))
    .filter(({ excerpt }) => excerpt !== '')
}

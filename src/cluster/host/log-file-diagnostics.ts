// Adds what a member's log files say to the diagnosis of its server. Pure.

import { formatUtcMinute } from '../../base/text/format.ts'
import type { TimedLine } from '../../formats/java/log-lines.ts'
import { type LogFile, mergeLogFiles, type ServerLogFiles } from './log-files.ts'
import { exitWindowSeconds, type ProcessLine, quoteFatalError } from './unit-journal.ts'

/** The files, or why they can't be read. */
export type LogFilesOrError = ServerLogFiles | { readonly error: string }

const maxLineLength = 2000

/** Each start logs this first (QuorumPeerConfig.java). */
const startText = 'Reading configuration from:'

/** An error this close to the end of a log may be why the server has ended. */
const lastWordsWindowMs = 10_000

const maxUndatedMessages = 200

/** Returns the lines of the files without stack frames, as scripts/journal.sh does for a journal. */
const listMessages = ({ files }: ServerLogFiles): readonly TimedLine[] =>
  mergeLogFiles(files.map(keepMessages)).map(({ timeMs, text }) => ({ timeMs, text: text.slice(0, maxLineLength) }))

function keepMessages(file: LogFile): LogFile {
  const messages = file.lines.filter(({ text }) => !/^\s/.test(text))
  if (file.hasStamps) return { ...file, lines: messages }

  // Without dates, only their place tells which lines are old.
  const lastStartIndex = messages.findLastIndex(({ text }) => text.includes(startText))
  return { ...file, lines: messages.slice(Math.max(lastStartIndex, 0)).slice(-maxUndatedMessages) }
}

/** Returns the messages with the clock of the journal. */
export function listProcessLines(logFiles: LogFilesOrError | undefined): readonly ProcessLine[] {
  if (!logFiles || 'error' in logFiles) return []

  const bootMs = logFiles.nowMs - logFiles.uptimeSeconds * 1000
  return listMessages(logFiles).map(({ timeMs, text }) => ({ uptimeSeconds: (timeMs - bootMs) / 1000, text }))
}

/** For a server whose process is said to have failed, but whose last words are not known. Returns why not. */
export function explainMissingLastWords(logFiles: LogFilesOrError, isStartedAgain: boolean): string {
  if ('error' in logFiles) return `dcosctl can't read its log files: ${logFiles.error}.`

  const unreadable = logFiles.files.find(({ isUnreadable }) => isUnreadable)
  if (unreadable) return `Its user can't read its log, ${unreadable.path}.`

  const outFile = logFiles.files.find(({ path }) => path.endsWith('.out'))
  if (outFile && isStartedAgain) return `Each start empties its log, ${outFile.path}, and that shows no error just now.`

  const [newest] = logFiles.files
  if (newest) return `Its log, ${newest.path}, has nothing of that start.`
  return 'dcosctl finds no log file of it.'
}

interface EndOfLog {
  /** Set only if it is recent enough to be taken for the cause. */
  readonly log?: string
  readonly logNote?: string
}

/**
 * For a server that is gone although systemd has seen no failure: it has no unit, or one that only runs a script.
 * @param startedSecondsAgo when its unit was started
 */
export function describeEndOfLog(
  logFiles: LogFilesOrError,
  startedSecondsAgo: number | undefined,
  redact: (logText: string) => string,
): EndOfLog {
  if ('error' in logFiles) return { logNote: explainMissingLastWords(logFiles, false) }
  if (logFiles.isServerRunning) return {}

  const startedMs = startedSecondsAgo === undefined ? 0 : logFiles.nowMs - startedSecondsAgo * 1000
  const messages = listMessages(logFiles).filter(({ timeMs }) => timeMs >= startedMs)
  const endMs = messages.at(-1)?.timeMs
  if (endMs === undefined) return { logNote: explainMissingLastWords(logFiles, false) }

  const lastStartIndex = messages.findLastIndex(({ text }) => text.includes(startText))
  const lastMessages = messages.filter(
    ({ timeMs }, index) => index >= lastStartIndex && endMs - timeMs < lastWordsWindowMs,
  )
  const lastLines = redact(lastMessages.map(({ text }) => text).join('\n')).split('\n')
  const ending = `Its log, ${logFiles.files[0]?.path}, ends at ${formatUtcMinute(endMs)}`
  const excerpt = quoteFatalError(lastLines)
  if (excerpt === undefined) return { logNote: `${ending} without a fatal error.` }

  const isRecent = logFiles.nowMs - endMs < exitWindowSeconds * 1000
  return { logNote: `${ending} with: "${excerpt}".`, ...(isRecent && { log: excerpt }) }
}

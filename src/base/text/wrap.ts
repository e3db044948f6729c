// Wraps text.

import { withoutLineBreaks } from '../line-breaks.ts'
import { addOperatorFlags, prefixSuggestion, type Suggestion } from './suggestion.ts'

/** The default line width, which fits change tickets, mails and narrow terminals. */
export const defaultWrapColumns = 80

/** Wraps text into lines, and indents all but the first. A word longer than the line stays whole. */
export function wrapText(text: string, maxColumns: number, continuationIndent = ''): readonly string[] {
  const finishedLines: string[] = []
  let currentLine = ''
  for (const word of withoutLineBreaks(text).split(/(?<=\S) /)) {
    if (currentLine !== '' && currentLine.length + 1 + word.length > maxColumns) {
      finishedLines.push(currentLine)
      currentLine = continuationIndent + word
    } else {
      currentLine = currentLine === '' ? word : `${currentLine} ${word}`
    }
  }
  return [...finishedLines, currentLine]
}

/** Wraps a long line. The command of a suggestion gets its own line, so that it can be copied. */
export function wrapWithoutBreakingCommand(line: Suggestion, columns = defaultWrapColumns): readonly string[] {
  const unwrappedLine = withoutLineBreaks(String(line))
  if (unwrappedLine.length <= columns) return [unwrappedLine]
  if (typeof line === 'string') return wrapText(line, columns, '    ')
  return [...wrapText(line.text, columns, '    '), `      ${withoutLineBreaks(String(addOperatorFlags(line.command)))}`]
}

/** Wraps an unindented line of a report. */
export const wrapReportLine = (line: Suggestion): readonly string[] =>
  typeof line === 'string' ? wrapText(line, defaultWrapColumns, '  ') : wrapWithoutBreakingCommand(line)

/** Like `wrapReportLine`, but the further lines of a sentence are not indented. */
export const wrapProse = (line: Suggestion): readonly string[] =>
  typeof line === 'string' ? wrapText(line, defaultWrapColumns) : wrapWithoutBreakingCommand(line)

/** Formats suggestions as the bullet list that follows `Try this:`. */
export const formatBulletPoints = (
  suggestions: readonly Suggestion[],
  maxColumns = defaultWrapColumns,
): readonly string[] =>
  suggestions.flatMap(suggestion => wrapWithoutBreakingCommand(prefixSuggestion('  * ', suggestion), maxColumns))

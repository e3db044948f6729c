// Wraps text.

import { withoutLineBreaks } from '../line-breaks.ts'
import { addOperatorFlags, prefixSuggestion, type Suggestion } from './suggestion.ts'

/** The default line width, which fits change tickets, mails and narrow terminals. */
export const defaultWrapColumns = 80

/** Wraps text into lines, and indents all but the first. A word longer than the line stays whole. */
export function wrapText(text: string, maxColumns: number, indent = ''): readonly string[] {
  const lines: string[] = []
  let currentLine = ''
  for (const word of withoutLineBreaks(text).split(/(?<=\S) /)) {
    if (currentLine !== '' && currentLine.length + 1 + word.length > maxColumns) {
      lines.push(currentLine)
      currentLine = indent + word
    } else {
      currentLine = currentLine === '' ? word : `${currentLine} ${word}`
    }
  }
  return [...lines, currentLine]
}

/** Wraps a long line. The command of a suggestion gets its own line, so that it can be copied. */
export function wrapWithoutBreakingCommand(line: Suggestion, columns = defaultWrapColumns): readonly string[] {
  const fullLine = withoutLineBreaks(String(line))
  if (fullLine.length <= columns) return [fullLine]
  if (typeof line === 'string') return wrapText(line, columns, '    ')
  return [...wrapText(line.text, columns, '    '), `      ${withoutLineBreaks(String(addOperatorFlags(line.command)))}`]
}

/** Wraps an unindented line of a report. */
export const wrapReportLine = (line: Suggestion): readonly string[] =>
  typeof line === 'string' ? wrapText(line, defaultWrapColumns, '  ') : wrapWithoutBreakingCommand(line)

/** Formats suggestions as the bullet list that follows `Try this:`. */
export const formatBulletPoints = (
  suggestions: readonly Suggestion[],
  maxColumns = defaultWrapColumns,
): readonly string[] =>
  suggestions.flatMap(suggestion => wrapWithoutBreakingCommand(prefixSuggestion('  * ', suggestion), maxColumns))

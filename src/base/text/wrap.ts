// Wraps text.

import { withoutLineBreaks } from '../line-breaks.ts'
import { addConfigFlagToHints } from './config-flag.ts'

/** The default line width, which fits change tickets, mails and narrow terminals. */
export const defaultWrapColumns = 80

/** Wraps text into lines, and indents all but the first. A word longer than the line stays whole. */
export function wrapText(text: string, columns: number, indent = ''): readonly string[] {
  const lines: string[] = []
  let line = ''
  for (const word of withoutLineBreaks(text).split(/(?<=\S) /)) {
    if (line !== '' && line.length + 1 + word.length > columns) {
      lines.push(line)
      line = indent + word
    } else {
      line = line === '' ? word : `${line} ${word}`
    }
  }
  return [...lines, line]
}

/** Wraps a long line. A command after `:  ` gets its own line, so that it can be copied. */
export function wrapWithoutBreakingCommand(text: string, columns = defaultWrapColumns): readonly string[] {
  const line = addConfigFlagToHints(text)
  if (line.length <= columns) return [line]
  const command = line.indexOf(':  ') + 1
  if (command === 0) return wrapText(line, columns, '    ')
  return [...wrapText(line.slice(0, command), columns, '    '), `      ${line.slice(command).trim()}`]
}

/** Wraps an unindented line of a report. */
export function wrapReportLine(text: string): readonly string[] {
  const line = withoutLineBreaks(text)
  return line.includes(':  ') ? wrapWithoutBreakingCommand(line) : wrapText(line, defaultWrapColumns, '  ')
}

/** Formats suggestions as the bullet list that follows `Try this:`. */
export const formatBulletPoints = (advice: readonly string[], columns = defaultWrapColumns): readonly string[] =>
  advice.flatMap(each => wrapWithoutBreakingCommand(`  * ${withoutLineBreaks(each)}`, columns))

// Wraps text.
import { withoutLineBreaks } from '../line-breaks.ts'

/** Fits into change tickets, mails and narrow terminals. */
export const textColumns = 80

/** Indents all lines but the first. A word longer than the line stays whole. */
export function wrap(text: string, columns: number, indent = ''): readonly string[] {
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

/** Wraps a long line. A command behind `:  ` gets a line of its own, so that it can be copied. */
export function foldLine(line: string, columns = textColumns): readonly string[] {
  if (line.length <= columns) return [line]
  const command = line.indexOf(':  ') + 1
  if (command === 0) return wrap(line, columns, '    ')
  return [...wrap(line.slice(0, command), columns, '    '), `      ${line.slice(command).trim()}`]
}

/** For a line of a report that begins at the margin. */
export function foldText(text: string): readonly string[] {
  const line = withoutLineBreaks(text)
  return line.includes(':  ') ? foldLine(line) : wrap(line, textColumns, '  ')
}

/** Below `Try this:`, a point each. */
export const points = (advice: readonly string[], columns = textColumns): readonly string[] =>
  advice.flatMap(each => foldLine(`  * ${withoutLineBreaks(each)}`, columns))

// Tables that fit 80 columns: text wraps within its column.
import { stripVTControlCharacters } from 'node:util'
import { withoutLineBreaks } from '../base/line-breaks.ts'
import { colourize } from '../base/text/terminal.ts'
import { defaultWrapColumns, wrapText } from '../base/text/wrap.ts'

/** Formats a text table. `fixedWidths` holds the widths of all columns but the last, which gets the remaining space. */
export function formatTable(
  head: readonly string[],
  rows: readonly (readonly string[])[],
  fixedWidths: readonly number[],
  colours: boolean,
): string {
  const lastWidth = defaultWrapColumns - fixedWidths.reduce((sum, width) => sum + width + 1, 0) - 1
  return [head.map(heading => colourize.bold(heading, colours)), ...rows]
    .flatMap(cells => formatRowLines(cells, [...fixedWidths, lastWidth]))
    .join('\n')
}

function formatRowLines(cells: readonly string[], widths: readonly number[]): readonly string[] {
  const columns = cells.map((cell, index) => cellLines(cell, widths[index] ?? 0))
  const height = Math.max(...columns.map(lines => lines.length))
  return Array.from({ length: height }, (_, line) =>
    columns
      .map((lines, index) => padded(lines[line] ?? '', widths[index] ?? 0))
      .join(' ')
      .trimEnd(),
  )
}

function cellLines(cell: string, width: number): readonly string[] {
  const text = withoutLineBreaks(cell)
  if (visibleLength(text) <= width) return [text]
  return wrapText(text, width).flatMap(line => line.match(new RegExp(`.{1,${width}}`, 'gu')) ?? [])
}

const visibleLength = (text: string): number => stripVTControlCharacters(text).length
const padded = (text: string, width: number): string => text + ' '.repeat(Math.max(0, width - visibleLength(text)))

// Tables that fit 80 columns: text wraps within its column.
import { stripVTControlCharacters } from 'node:util'
import { withoutLineBreaks } from '../base/line-breaks.ts'
import { colourize } from '../base/text/terminal.ts'
import { defaultWrapColumns, wrapText } from '../base/text/wrap.ts'

/** Formats a text table. `fixedWidths` holds the widths of all columns but the last, which gets the remaining space. */
export function formatTable(
  headings: readonly string[],
  rows: readonly (readonly string[])[],
  fixedWidths: readonly number[],
  hasColours: boolean,
): string {
  const lastColumnWidth = defaultWrapColumns - fixedWidths.reduce((sum, width) => sum + width + 1, 0) - 1
  return [headings.map(heading => colourize.bold(heading, hasColours)), ...rows]
    .flatMap(cells => formatRowLines(cells, [...fixedWidths, lastColumnWidth]))
    .join('\n')
}

function formatRowLines(cells: readonly string[], widths: readonly number[]): readonly string[] {
  const linesByColumn = cells.map((cell, index) => cellLines(cell, widths[index] ?? 0))
  const height = Math.max(...linesByColumn.map(columnLines => columnLines.length))
  return Array.from({ length: height }, (_, lineIndex) =>
    linesByColumn
      .map((columnLines, index) => padded(columnLines[lineIndex] ?? '', widths[index] ?? 0))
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

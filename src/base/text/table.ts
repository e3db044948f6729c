// Tables that fit 80 columns: text wraps within its column.
import { stripVTControlCharacters } from 'node:util'
import { withoutLineBreaks } from '../line-breaks.ts'
import { colourize } from './terminal.ts'
import { defaultWrapColumns, wrapText } from './wrap.ts'

/** Formats a text table. `leadingColumnWidths` covers all columns but the last, which gets the remaining space. */
export function formatTable(
  headings: readonly string[],
  rows: readonly (readonly string[])[],
  leadingColumnWidths: readonly number[],
  hasColours: boolean,
): string {
  const lastColumnWidth = defaultWrapColumns - leadingColumnWidths.reduce((sum, width) => sum + width + 1, 0) - 1
  return [headings.map(heading => colourize.bold(heading, hasColours)), ...rows]
    .flatMap(rowCells => formatRowLines(rowCells, [...leadingColumnWidths, lastColumnWidth]))
    .join('\n')
}

function formatRowLines(cells: readonly string[], columnWidths: readonly number[]): readonly string[] {
  const linesByColumn = cells.map((cell, columnIndex) => cellLines(cell, columnWidths[columnIndex] ?? 0))
  const rowLineCount = Math.max(...linesByColumn.map(linesOfCell => linesOfCell.length))
  return Array.from({ length: rowLineCount }, (_, lineIndex) =>
    linesByColumn
      .map((linesOfCell, columnIndex) => padded(linesOfCell[lineIndex] ?? '', columnWidths[columnIndex] ?? 0))
      .join(' ')
      .trimEnd(),
  )
}

function cellLines(cellContent: string, columnWidth: number): readonly string[] {
  const cellText = withoutLineBreaks(cellContent)
  if (visibleLength(cellText) <= columnWidth) return [cellText]
  return wrapText(cellText, columnWidth).flatMap(line => line.match(new RegExp(`.{1,${columnWidth}}`, 'gu')) ?? [])
}

const visibleLength = (text: string): number => stripVTControlCharacters(text).length
const padded = (text: string, width: number): string => text + ' '.repeat(Math.max(0, width - visibleLength(text)))

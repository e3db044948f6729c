// Prints the summary with which a plan begins.

import { fromSuggestionValue } from '../base/text/suggestion.ts'
import { defaultWrapColumns, wrapText } from '../base/text/wrap.ts'
import type { DcosPlan } from './dcos-plan.ts'
import { describePlanEstimate } from './estimate.ts'
import { type NoteTopic, noteTopics, type PlanNote } from './notes.ts'

const maxSummaryLines = 20
const labelColumns = 10
const labels: Readonly<Record<NoteTopic, string>> = {
  loss: 'Lost',
  change: 'Changes',
  stop: 'Stops',
  'way-back': 'Way back',
}

/** The lines of one wrapped text. */
type Paragraph = readonly string[]

interface Row {
  readonly label: string
  readonly paragraphs: readonly Paragraph[]
}

/** Returns the title and the summary in at most 20 lines, and then what did not fit. */
export function formatPlanSummary(plan: DcosPlan): readonly string[] {
  const titleAndCluster = [plan.title, `Cluster ${plan.cluster.name}, id ${plan.cluster.id}`]
  const headingLines = [...titleAndCluster.flatMap(heading => wrapText(heading, defaultWrapColumns)), '']
  const timeEstimate = describePlanEstimate(plan)
  const summaryRows = [
    ...noteTopics.map(noteTopic => buildRow(plan.notes, noteTopic)),
    { label: 'Takes', paragraphs: timeEstimate ? [wrapCell(timeEstimate.totalText)] : [] },
  ]
  const lineCountPerRow = fitRows(summaryRows, maxSummaryLines - headingLines.length)
  const fittingLines = summaryRows.flatMap((summaryRow, index) => formatRow(summaryRow, 0, lineCountPerRow[index]))
  const overflowLines = summaryRows.flatMap((summaryRow, index) => formatRow(summaryRow, lineCountPerRow[index]))
  return [
    ...headingLines,
    ...(fittingLines.length > 0 ? [...fittingLines, ''] : []),
    ...(overflowLines.length > 0 ? ['Summary, continued', ...overflowLines, ''] : []),
  ]
}

/** Returns what is said even if the plan is not printed: its losses, and its lists. */
export function formatPlanWarnings({ notes }: DcosPlan): readonly string[] {
  const warnings = notes.filter(({ topic, items }) => topic === 'loss' || items)
  return noteTopics.flatMap(noteTopic => formatRow(buildRow(warnings, noteTopic)))
}

function buildRow(allNotes: readonly PlanNote[], noteTopic: NoteTopic): Row {
  const notes = allNotes.filter(({ topic }) => topic === noteTopic)
  const texts = new Set(notes.flatMap(note => (note.items ? [] : String(fromSuggestionValue(note)))))
  return {
    label: labels[noteTopic],
    paragraphs: [...notes.flatMap(wrapList), ...[...texts].map(text => wrapCell(text))],
  }
}

/** Keeps the text of a list with its first item. */
function wrapList({ text, items }: PlanNote): readonly Paragraph[] {
  if (!items) return []
  const [firstBullet, ...others] = items.map(item => wrapCell(`- ${item}`, '  '))
  return firstBullet ? [[...wrapCell(`${text}:`), ...firstBullet], ...others] : [wrapCell(`${text}.`)]
}

/** Returns how many lines of each row fit. Each gets its first paragraph, and earlier rows get the room that is left. */
function fitRows(summaryRows: readonly Row[], maxLines: number): readonly number[] {
  const lineCountPerRow = summaryRows.map(({ paragraphs }) => paragraphs[0]?.length ?? 0)
  let freeLineCount = Math.max(0, maxLines) - lineCountPerRow.reduce((sum, rowLineCount) => sum + rowLineCount, 0)
  for (; freeLineCount < 0; freeLineCount++) {
    const tallestRowLineCount = Math.max(...lineCountPerRow)
    lineCountPerRow[lineCountPerRow.lastIndexOf(tallestRowLineCount)] = tallestRowLineCount - 1
  }
  return summaryRows.map(({ paragraphs }, rowIndex) => {
    let rowLineCount = lineCountPerRow[rowIndex] ?? 0
    for (const { length: paragraphHeight } of paragraphs.slice(1)) {
      if (paragraphHeight > freeLineCount) break
      rowLineCount += paragraphHeight
      freeLineCount -= paragraphHeight
    }
    return rowLineCount
  })
}

const wrapCell = (text: string, indent = ''): Paragraph => wrapText(text, defaultWrapColumns - labelColumns, indent)

const formatRow = ({ label, paragraphs }: Row, sliceStart?: number, sliceEnd?: number): readonly string[] =>
  paragraphs
    .flat()
    .slice(sliceStart, sliceEnd)
    .map((line, lineIndex) => (lineIndex === 0 ? label : '').padEnd(labelColumns) + line)

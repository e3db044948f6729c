// Prints the summary with which a plan begins.

import { parseStoredSuggestion } from '../base/text/suggestion.ts'
import { defaultWrapColumns, wrapText } from '../base/text/wrap.ts'
import type { DcosPlan } from './dcos-plan.ts'
import { describePlanEstimate } from './estimate.ts'
import { type NoteTopic, noteTopics } from './notes.ts'
import { getRunbookTraits } from './runbooks.ts'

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
  const headings = [plan.title, `Cluster ${plan.cluster.name}, id ${plan.cluster.id}`]
  const headingLines = [...headings.flatMap(title => wrapText(title, defaultWrapColumns)), '']
  const timeEstimate = describePlanEstimate(plan)
  const summaryRows = [
    ...noteTopics.map(topic => buildRow(plan, topic)),
    { label: 'Takes', paragraphs: timeEstimate ? [wrapCell(timeEstimate.totalText)] : [] },
  ]
  const rowHeights = fitRows(summaryRows, maxSummaryLines - headingLines.length)
  const fittingLines = summaryRows.flatMap((row, index) => formatRow(row, 0, rowHeights[index]))
  const overflowLines = summaryRows.flatMap((row, index) => formatRow(row, rowHeights[index]))
  return [
    ...headingLines,
    ...(fittingLines.length > 0 ? [...fittingLines, ''] : []),
    ...(overflowLines.length > 0 ? ['Summary, continued', ...overflowLines, ''] : []),
  ]
}

/** Returns what is said even if the plan is not printed: its losses, and its `summary` field. */
export function formatPlanWarnings(plan: DcosPlan): readonly string[] {
  const lossNotes = plan.keyNotes?.filter(({ topic }) => topic === 'loss') ?? []
  return noteTopics.flatMap(topic => formatRow(buildRow({ ...plan, keyNotes: lossNotes }, topic)))
}

function buildRow(plan: DcosPlan, topic: NoteTopic): Row {
  const { summaryTopic = 'change', fixedNotes = [] } = getRunbookTraits(plan)
  const keyNotes = [...(plan.keyNotes ?? []), ...fixedNotes]
  const noteTexts = new Set(keyNotes.filter(note => note.topic === topic).map(({ text }) => text))
  return {
    label: labels[topic],
    paragraphs: [
      ...(topic === summaryTopic ? wrapSummaryField(plan) : []),
      ...[...noteTexts].map(noteText => wrapCell(String(parseStoredSuggestion(noteText)))),
    ],
  }
}

/** Keeps the title with its first line, and leaves out the lines that have a row of their own. */
function wrapSummaryField({ summary, keyNotes = [] }: DcosPlan): readonly Paragraph[] {
  if (!summary) return []
  const [firstBullet, ...others] = summary.lines
    .filter(line => !keyNotes.some(({ text }) => text === line))
    .map(line => wrapCell(`- ${line}`, '  '))
  return firstBullet ? [[...wrapCell(`${summary.title}:`), ...firstBullet], ...others] : [wrapCell(`${summary.title}.`)]
}

/** Returns how many lines of each row fit. Each gets its first paragraph, and earlier rows get the room that is left. */
function fitRows(rows: readonly Row[], maxLines: number): readonly number[] {
  const rowHeights = rows.map(({ paragraphs }) => paragraphs[0]?.length ?? 0)
  let freeLineCount = Math.max(0, maxLines) - rowHeights.reduce((sum, height) => sum + height, 0)
  for (; freeLineCount < 0; freeLineCount++) {
    const maxHeight = Math.max(...rowHeights)
    rowHeights[rowHeights.lastIndexOf(maxHeight)] = maxHeight - 1
  }
  return rows.map(({ paragraphs }, index) => {
    let rowHeight = rowHeights[index] ?? 0
    for (const { length } of paragraphs.slice(1)) {
      if (length > freeLineCount) break
      rowHeight += length
      freeLineCount -= length
    }
    return rowHeight
  })
}

const wrapCell = (text: string, indent = ''): Paragraph => wrapText(text, defaultWrapColumns - labelColumns, indent)

const formatRow = ({ label, paragraphs }: Row, startLine?: number, endLine?: number): readonly string[] =>
  paragraphs
    .flat()
    .slice(startLine, endLine)
    .map((line, index) => (index === 0 ? label : '').padEnd(labelColumns) + line)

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
  const titles = [plan.title, `Cluster ${plan.cluster.name}, id ${plan.cluster.id}`]
  const head = [...titles.flatMap(title => wrapText(title, defaultWrapColumns)), '']
  const estimate = describePlanEstimate(plan)
  const rows = [
    ...noteTopics.map(topic => buildRow(plan, topic)),
    { label: 'Takes', paragraphs: estimate ? [wrapCell(estimate.total)] : [] },
  ]
  const heights = fitRows(rows, maxSummaryLines - head.length)
  const firstLines = rows.flatMap((row, index) => formatRow(row, 0, heights[index]))
  const otherLines = rows.flatMap((row, index) => formatRow(row, heights[index]))
  return [
    ...head,
    ...(firstLines.length > 0 ? [...firstLines, ''] : []),
    ...(otherLines.length > 0 ? ['Summary, continued', ...otherLines, ''] : []),
  ]
}

/** Returns what is said even if the plan is not printed: its losses, and its `summary` field. */
export function formatPlanWarnings(plan: DcosPlan): readonly string[] {
  const keyNotes = plan.keyNotes?.filter(({ topic }) => topic === 'loss') ?? []
  return noteTopics.flatMap(topic => formatRow(buildRow({ ...plan, keyNotes }, topic)))
}

function buildRow(plan: DcosPlan, topic: NoteTopic): Row {
  const { summaryTopic = 'change', fixedNotes = [] } = getRunbookTraits(plan)
  const notes = [...(plan.keyNotes ?? []), ...fixedNotes]
  const texts = new Set(notes.filter(note => note.topic === topic).map(({ text }) => text))
  return {
    label: labels[topic],
    paragraphs: [
      ...(topic === summaryTopic ? wrapSummaryField(plan) : []),
      ...[...texts].map(text => wrapCell(String(parseStoredSuggestion(text)))),
    ],
  }
}

/** Keeps the title with its first line, and leaves out the lines that have a row of their own. */
function wrapSummaryField({ summary, keyNotes = [] }: DcosPlan): readonly Paragraph[] {
  if (!summary) return []
  const [first, ...others] = summary.lines
    .filter(line => !keyNotes.some(({ text }) => text === line))
    .map(line => wrapCell(`- ${line}`, '  '))
  return first ? [[...wrapCell(`${summary.title}:`), ...first], ...others] : [wrapCell(`${summary.title}.`)]
}

/** Returns how many lines of each row fit. Each gets its first paragraph, and earlier rows get the room that is left. */
function fitRows(rows: readonly Row[], maxLines: number): readonly number[] {
  const heights = rows.map(({ paragraphs }) => paragraphs[0]?.length ?? 0)
  let freeLines = Math.max(0, maxLines) - heights.reduce((sum, height) => sum + height, 0)
  for (; freeLines < 0; freeLines++) {
    const tallest = Math.max(...heights)
    heights[heights.lastIndexOf(tallest)] = tallest - 1
  }
  return rows.map(({ paragraphs }, index) => {
    let height = heights[index] ?? 0
    for (const { length } of paragraphs.slice(1)) {
      if (length > freeLines) break
      height += length
      freeLines -= length
    }
    return height
  })
}

const wrapCell = (text: string, indent = ''): Paragraph => wrapText(text, defaultWrapColumns - labelColumns, indent)

const formatRow = ({ label, paragraphs }: Row, start?: number, end?: number): readonly string[] =>
  paragraphs
    .flat()
    .slice(start, end)
    .map((line, index) => (index === 0 ? label : '').padEnd(labelColumns) + line)

// Prints the summary with which a plan begins.

import { sortNaturally } from '../base/text/format.ts'
import { fromSuggestionValue } from '../base/text/suggestion.ts'
import { defaultWrapColumns, wrapText } from '../base/text/wrap.ts'
import type { DcosPlan } from './dcos-plan.ts'
import { describePlanEstimate } from './estimate.ts'
import { type NoteTopic, noteTopics, type PlanNote } from './notes.ts'

const labelColumns = 10
const labels: Readonly<Record<NoteTopic, string>> = {
  loss: 'Lost',
  change: 'Changes',
  stop: 'Stops',
  'way-back': 'Way back',
}

/** Returns the title and the summary. */
export function formatPlanSummary(plan: DcosPlan): readonly string[] {
  const headings = [plan.title, `Cluster ${plan.cluster.name}, id ${plan.cluster.id}`]
  const estimate = describePlanEstimate(plan)
  const rows = [...formatNotes(plan.notes), ...formatRow('Takes', estimate ? wrapCell(estimate.totalText) : [])]
  return [
    ...headings.flatMap(heading => wrapText(heading, defaultWrapColumns)),
    '',
    ...(rows.length > 0 ? [...rows, ''] : []),
  ]
}

/** Returns what is said even if the plan is not printed: what is lost, what stops, and its lists. */
export const formatPlanWarnings = ({ notes }: DcosPlan): readonly string[] =>
  formatNotes(notes.filter(({ topic, items }) => topic === 'loss' || topic === 'stop' || items))

const formatNotes = (allNotes: readonly PlanNote[]): readonly string[] =>
  noteTopics.flatMap(topic => {
    const notes = allNotes.filter(note => note.topic === topic)
    const texts = new Set(notes.flatMap(note => (note.items ? [] : String(fromSuggestionValue(note)))))
    return formatRow(labels[topic], [...notes.flatMap(wrapList), ...[...texts].flatMap(text => wrapCell(text))])
  })

/** A list of changes has an order of its own. */
function wrapList({ topic, text, items }: PlanNote): readonly string[] {
  if (!items) return []
  const sorted = topic === 'change' ? items : sortNaturally(items)
  return [...wrapCell(`${text}${items.length > 0 ? ':' : '.'}`), ...sorted.flatMap(item => wrapCell(`- ${item}`, '  '))]
}

const wrapCell = (text: string, indent = ''): readonly string[] =>
  wrapText(text, defaultWrapColumns - labelColumns, indent)

const formatRow = (label: string, lines: readonly string[]): readonly string[] =>
  lines.map((line, index) => (index === 0 ? label : '').padEnd(labelColumns) + line)

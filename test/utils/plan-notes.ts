// Reads the notes of a plan by where they are shown.
import { formatListNote, getNoteText, type PlanNote } from '../../src/plan/notes.ts'

type WithNotes = { readonly notes: readonly PlanNote[] }

/** The texts that the printed plan has, without its lists. */
export const noteTexts = ({ notes }: WithNotes): readonly string[] =>
  notes.filter(({ report, items }) => report !== 'only' && !items).map(getNoteText)

export const summaryNotes = ({ notes }: WithNotes): readonly PlanNote[] =>
  notes.filter(({ topic, items }) => topic && !items).map(({ report: _, ...note }) => note)

export const reportTexts = ({ notes }: WithNotes): readonly string[] =>
  notes.filter(({ report }) => report).flatMap(note => (note.items ? formatListNote(note) : getNoteText(note)))

export const firstList = ({ notes }: WithNotes): PlanNote | undefined => notes.find(({ items }) => items)

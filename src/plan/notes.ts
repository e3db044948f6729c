// Lets a planner mark the notes that belong in the summary of its plan.

import type { Loss } from './losses.ts'

/** The rows of a summary that notes can fill, in their order. */
export const noteTopics = ['loss', 'change', 'stop', 'way-back'] as const
export type NoteTopic = (typeof noteTopics)[number]

export interface KeyNote {
  readonly topic: NoteTopic
  readonly text: string
  readonly losses?: readonly Loss[]
}

export type Note = string | KeyNote

/** A saved plan is compared by `losses`, or without them by the text. So give them for a text that has names or numbers. */
export const lossNote = (text: string, losses?: readonly Loss[]): KeyNote => ({
  topic: 'loss',
  text,
  ...(losses && { losses }),
})
/** For what clients write to ZooKeeper, which grows all the time. */
export const uncomparedLossNote = (text: string): KeyNote => lossNote(text, [])
export const changeNote = (noteText: string): KeyNote => ({ topic: 'change', text: noteText })
export const stopNote = (noteText: string): KeyNote => ({ topic: 'stop', text: noteText })
export const wayBackNote = (noteText: string): KeyNote => ({ topic: 'way-back', text: noteText })

export const getNoteText = (note: Note): string => (typeof note === 'string' ? note : note.text)

/** Returns the fields of a plan: the texts of all notes, and the marked ones again. */
export function toNoteFields(notes: readonly Note[]): {
  readonly notes: readonly string[]
  readonly keyNotes?: readonly KeyNote[]
} {
  const keyNotes = notes.filter(note => typeof note !== 'string')
  return { notes: notes.map(getNoteText), ...(keyNotes.length > 0 && { keyNotes }) }
}

export function addNotes<P extends ReturnType<typeof toNoteFields>>(plan: P, added: readonly KeyNote[]): P {
  if (added.length === 0) return plan
  return { ...plan, notes: [...plan.notes, ...added.map(getNoteText)], keyNotes: [...(plan.keyNotes ?? []), ...added] }
}

/** Adds a note that the plan shows, and that the report of its run repeats. */
export const addReportNote = <
  P extends { readonly notes: readonly string[]; readonly reportNotes?: readonly string[] },
>(
  plan: P,
  note: string,
): P => ({ ...plan, notes: [...plan.notes, note], reportNotes: [...(plan.reportNotes ?? []), note] })

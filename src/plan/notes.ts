// Lets a planner mark the notes that belong in the summary of its plan.

/** The rows of a summary that notes can fill, in their order. */
export const noteTopics = ['loss', 'change', 'stop', 'way-back'] as const
export type NoteTopic = (typeof noteTopics)[number]

/** A loss that no step or check names, because it depends on what runs or is stored. `--expect-plan` compares it. */
export interface Loss {
  /** Such as `the outage of /shop/web`. */
  readonly what: string
  readonly count?: number
  /** For znodes: the zxid that created the newest of them. Equally many could otherwise be other ones. */
  readonly newestCzxid?: string
}

export const znodeDeletionLoss = (count: number, newestCzxid: string): Loss => ({
  what: 'the deletion of znodes',
  count,
  newestCzxid,
})

export interface KeyNote {
  readonly topic: NoteTopic
  readonly text: string
  readonly losses?: readonly Loss[]
}

export type Note = string | KeyNote

export const lossNote = (noteText: string): KeyNote => ({ topic: 'loss', text: noteText })
export const comparedLossNote = (text: string, losses: readonly Loss[]): KeyNote => ({ topic: 'loss', text, losses })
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

// The notes of a plan: what each says, and where it is shown.

import { sortNaturally } from '../base/text/format.ts'
import {
  CommandSuggestion,
  fromSuggestionValue,
  type Suggestion,
  type SuggestionValue,
  toStoredSuggestion,
  toSuggestionValue,
} from '../base/text/suggestion.ts'
import { type Extent, type Loss, toLoss } from './losses.ts'

/** The rows of a summary that notes can fill, in their order. */
export const noteTopics = ['loss', 'change', 'stop', 'way-back'] as const
export type NoteTopic = (typeof noteTopics)[number]

/** What a note carries of a `Risk` until that is accepted. */
export interface NotedRisk {
  readonly name: string
  readonly extent: Extent
  readonly scope?: string
  readonly alsoCoveredBy?: readonly string[]
  readonly ways?: readonly SuggestionValue[]
}

export interface PlanNote extends SuggestionValue {
  /** Its row in the summary. Without one, it stands below the stages. */
  readonly topic?: NoteTopic
  /** The list below its text. Such a note leads its row. */
  readonly items?: readonly string[]
  /** What a saved plan is compared by. The text decides nothing. */
  readonly losses?: readonly Loss[]
  /** The acceptance that it still needs. A plan that runs or is saved has none. */
  readonly risk?: NotedRisk
  /** Set if the report of the run shows it, `also` or `only`. */
  readonly report?: 'also' | 'only'
}

export type KeyNote = PlanNote & { readonly topic: NoteTopic }

/** What a planner may give as a note. */
export type Note = Suggestion | PlanNote

const toPlanNote = (note: Note): PlanNote =>
  typeof note === 'string' || note instanceof CommandSuggestion ? toSuggestionValue(note) : note

export const toPlanNotes = (notes: readonly Note[]): readonly PlanNote[] => notes.map(toPlanNote)

export const getNoteText = (note: Note): string => toStoredSuggestion(fromSuggestionValue(toPlanNote(note)))

/** Returns the lines of a note, with its list sorted. */
export const formatListNote = ({ text, items }: PlanNote): readonly string[] =>
  items ? [`${text}:`, ...sortNaturally(items).map(item => `- ${item}`)] : [text]

export const lossNote = (text: string, losses: readonly Loss[]): KeyNote => ({ topic: 'loss', text, losses })
/** For a loss that follows from the plan's steps, and for what clients write to ZooKeeper, which grows all the time. */
export const uncomparedLossNote = (text: string): KeyNote => lossNote(text, [])
/** For a danger that depends on the cluster. A saved plan that has not warned of this `subject` is refused. */
export const warningNote = (text: string, subject: string, extent: Extent = 1): KeyNote =>
  lossNote(text, [{ ...toLoss(`the warning of ${subject}`, extent), isWarning: true }])
export const changeNote = (text: string): KeyNote => ({ topic: 'change', text })
export const stopNote = (text: string): KeyNote => ({ topic: 'stop', text })
export const wayBackNote = (note: Suggestion): KeyNote => ({ topic: 'way-back', ...toSuggestionValue(note) })
export const noUndoNote: KeyNote = wayBackNote("dcosctl can't undo a deletion.")
export const listNote = (topic: NoteTopic, text: string, items: readonly string[]): KeyNote => ({ topic, text, items })

export const alsoInReport = (note: Note): PlanNote => ({ ...toPlanNote(note), report: 'also' })
export const onlyInReport = (note: Note): PlanNote => ({ ...toPlanNote(note), report: 'only' })

interface WithNotes {
  readonly notes: readonly PlanNote[]
}

export const addNotes = <P extends WithNotes>(plan: P, added: readonly Note[]): P =>
  added.length === 0 ? plan : { ...plan, notes: [...plan.notes, ...toPlanNotes(added)] }

export const addNotesFirst = <P extends WithNotes>(plan: P, added: readonly Note[]): P => ({
  ...plan,
  notes: [...toPlanNotes(added), ...plan.notes],
})

export const addReportNote = <P extends WithNotes>(plan: P, note: Note): P => addNotes(plan, [alsoInReport(note)])

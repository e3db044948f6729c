// A risk that the operator accepts by name, and what the plan keeps of it.

import { type Suggestion, toSuggestionValue } from '../base/text/suggestion.ts'
import { type Extent, toLoss } from './losses.ts'
import type { KeyNote, NoteTopic } from './notes.ts'
import type { Acceptance, AcceptedRisk } from './types.ts'

export interface Risk {
  /** The `--accept` value. With an item, as in `app-outage:/db`, it is another name than without. */
  readonly name: string
  /** The sentence that explains the risk. */
  readonly description: string
  /** What it puts at stake. A saved plan approves no more. */
  readonly extent: Extent
  /** Tells risks of the same name apart, such as `at /solr`. */
  readonly scope?: string
  /** What the description introduces, one a line. The description then ends without a full stop. */
  readonly items?: readonly string[]
  /** Its row in the summary, if that is not `loss`. */
  readonly topic?: NoteTopic
  /** Other `--accept` values that are enough for it. */
  readonly alsoCoveredBy?: readonly string[]
  /** What the operator can do instead of accepting it. */
  readonly ways?: readonly Suggestion[]
}

/** Let schedulers end the tasks that the restored data does not know. */
export const endNewerTasksRisk = 'end-newer-tasks'
/** Restore a path without the znodes that dcosctl may not read. */
export const unreadableZnodesRisk = 'unreadable-znodes'
/** Undo a restore from files that are known to lack transactions. */
export const incompleteCopyRisk = 'incomplete-copy'
export const appOutageRisk = 'app-outage'
/** @param service the id of an app or pod, or the name of a framework */
export const getAppOutageRisk = (service: string): string => `${appOutageRisk}:${service}`
/** Let an app or pod start on other agents, without the data in its host folder. */
export const getLeaveDataRisk = (appId: string): string => `leave-data:${appId}`

export const withExtent = (
  { what, by, reason }: Acceptance,
  ...risks: readonly Pick<Risk, 'extent' | 'scope'>[]
): AcceptedRisk => ({
  what,
  by,
  reason,
  losses: risks.map(({ extent, scope }) => toLoss(`--accept ${what}${scope ? ` ${scope}` : ''}`, extent)),
})

/** Returns those acceptances for which there is a risk, each with its extent. */
export const matchAcceptances = (risks: readonly Risk[], acceptances: readonly Acceptance[]): readonly AcceptedRisk[] =>
  acceptances.flatMap(acceptance => {
    const named = risks.filter(({ name }) => name === acceptance.what)
    return named.length > 0 ? withExtent(acceptance, ...named) : []
  })

/** The note by which a plan asks for an acceptance. See `applyConsent`. */
export const riskNote = ({
  name,
  description,
  extent,
  scope,
  items,
  topic = 'loss',
  alsoCoveredBy,
  ways,
}: Risk): KeyNote => ({
  topic,
  text: description,
  ...(items && { items }),
  losses: [],
  risk: {
    name,
    extent,
    ...(scope && { scope }),
    ...(alsoCoveredBy && { alsoCoveredBy }),
    ...(ways && { ways: ways.map(toSuggestionValue) }),
  },
})

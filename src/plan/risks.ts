// A risk that the operator accepts by name, and what the plan keeps of it.

import { type Extent, toLoss } from './losses.ts'
import type { KeyNote } from './notes.ts'
import type { Acceptance, AcceptedRisk } from './types.ts'

export interface Risk {
  /** The `--accept` value. */
  readonly name: string
  /** The sentence that explains the risk. */
  readonly description: string
  /** What it puts at stake. A saved plan approves no more. */
  readonly extent: Extent
  /** Tells risks of the same name apart, such as `at /solr`. */
  readonly scope?: string
}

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

/** The note for a risk, which is compared where the plan accepts it. */
export const riskNote = ({ description }: Pick<Risk, 'description'>): KeyNote => ({
  topic: 'loss',
  text: description,
  losses: [],
})

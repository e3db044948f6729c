// Formats causes for people: one sentence each, plus suggested commands.
import { defaultWrapColumns, wrapText } from '../../base/text/wrap.ts'
import type { DiagnosedCause } from '../cluster-status.ts'

/** The most causes shown of each kind, so that fifty agents with one fault don't push the next cause off the screen. */
const maxShownPerKind = 3

const groupByKind = (causes: readonly DiagnosedCause[]): readonly (readonly DiagnosedCause[])[] => [
  ...Map.groupBy(causes, ({ id }) => id).values(),
]

export const formatCauseSentences = (causes: readonly DiagnosedCause[]): readonly string[] =>
  groupByKind(causes).flatMap(alike => [
    ...alike.slice(0, maxShownPerKind).map(({ says }) => says),
    ...(alike.length > maxShownPerKind
      ? [`And ${alike.length - maxShownPerKind} more like that; --json lists them.`]
      : []),
  ])

/** Returns the suggested commands. After a fix on a node, it adds the suggestion to run `dcosctl status` again. */
export function listSuggestedCommandsForCauses(causes: readonly DiagnosedCause[]): readonly string[] {
  const next = [
    ...new Set(groupByKind(causes).flatMap(alike => alike.slice(0, maxShownPerKind).flatMap(cause => cause.next))),
  ]
  const leadsOn = /dcosctl (status|check)$/.test(next.at(-1) ?? '')
  const isOnNodes = causes.some(({ nodes, next }) => nodes.length > 0 && next.length > 0)
  return isOnNodes && !leadsOn ? [...next, 'then look again:  dcosctl status'] : next
}

/** Returns the causes as wrapped lines for the top of a page, followed by an empty line. */
export const formatCauseSection = (causes: readonly DiagnosedCause[]): readonly string[] =>
  causes.length === 0
    ? []
    : [...formatCauseSentences(causes).flatMap(says => wrapText(says, defaultWrapColumns, '  ')), '']

/** Returns the ` (cause: ID)` suffix that is printed after a symptom. */
export const formatCauseSuffix = (id: string | undefined): string => (id === undefined ? '' : ` (cause: ${id})`)

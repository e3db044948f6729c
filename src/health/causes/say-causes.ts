// Formats causes for people: one sentence each, plus suggested commands.
import { textColumns, wrap } from '../../base/text/wrap.ts'
import type { Cause } from '../cluster-status.ts'

/** Limits each kind of cause, so that fifty agents with one fault don't push the next cause off the screen. */
const mostShown = 3

const byKind = (causes: readonly Cause[]): readonly (readonly Cause[])[] => [
  ...Map.groupBy(causes, ({ id }) => id).values(),
]

export const sayCauses = (causes: readonly Cause[]): readonly string[] =>
  byKind(causes).flatMap(alike => [
    ...alike.slice(0, mostShown).map(({ says }) => says),
    ...(alike.length > mostShown ? [`And ${alike.length - mostShown} more like that; --json lists them.`] : []),
  ])

/** Returns the suggested commands. After a fix on a node, it adds the suggestion to run `dcosctl status` again. */
export function remediesOf(causes: readonly Cause[]): readonly string[] {
  const next = [...new Set(byKind(causes).flatMap(alike => alike.slice(0, mostShown).flatMap(cause => cause.next)))]
  const leadsOn = /dcosctl (status|check)$/.test(next.at(-1) ?? '')
  const isOnNodes = causes.some(({ nodes, next }) => nodes.length > 0 && next.length > 0)
  return isOnNodes && !leadsOn ? [...next, 'then look again:  dcosctl status'] : next
}

/** Returns the causes as wrapped lines for the top of a page, followed by an empty line. */
export const causeLines = (causes: readonly Cause[]): readonly string[] =>
  causes.length === 0 ? [] : [...sayCauses(causes).flatMap(says => wrap(says, textColumns, '  ')), '']

/** Returns the ` (cause: ID)` suffix that is printed after a symptom. */
export const causeMark = (id: string | undefined): string => (id === undefined ? '' : ` (cause: ${id})`)

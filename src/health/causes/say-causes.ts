// Causes for people: a sentence each, and what to type.
import { textColumns, wrap } from '../../base/text/wrap.ts'
import type { Cause } from '../cluster-status.ts'

/** Of one kind. Fifty agents with one fault must not push the next cause off the screen. */
const mostShown = 3

const byKind = (causes: readonly Cause[]): readonly (readonly Cause[])[] => [
  ...Map.groupBy(causes, ({ id }) => id).values(),
]

export const sayCauses = (causes: readonly Cause[]): readonly string[] =>
  byKind(causes).flatMap(alike => [
    ...alike.slice(0, mostShown).map(({ says }) => says),
    ...(alike.length > mostShown ? [`And ${alike.length - mostShown} more like that; --json lists them.`] : []),
  ])

/** After a remedy on a node comes the way back. */
export function remediesOf(causes: readonly Cause[]): readonly string[] {
  const next = [...new Set(byKind(causes).flatMap(alike => alike.slice(0, mostShown).flatMap(cause => cause.next)))]
  const leadsOn = /dcosctl (status|check)$/.test(next.at(-1) ?? '')
  const isOnNodes = causes.some(({ nodes, next }) => nodes.length > 0 && next.length > 0)
  return isOnNodes && !leadsOn ? [...next, 'then look again:  dcosctl status'] : next
}

/** For the top of a page, with an empty line behind them. */
export const causeLines = (causes: readonly Cause[]): readonly string[] =>
  causes.length === 0 ? [] : [...sayCauses(causes).flatMap(says => wrap(says, textColumns, '  ')), '']

/** Stands behind a symptom. */
export const causeMark = (id: string | undefined): string => (id === undefined ? '' : ` (cause: ${id})`)

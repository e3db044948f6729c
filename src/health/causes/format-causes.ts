// Formats causes for people: one sentence each, plus suggested commands.
import { mergeNodeProblems } from '../../base/text/node-problems.ts'
import { type Suggestion, suggest, uniqueSuggestions } from '../../base/text/suggestion.ts'
import { defaultWrapColumns, wrapText } from '../../base/text/wrap.ts'
import { pointsToCheck, pointsToOverview } from '../../runs/reports/overview-hints.ts'
import { activeRunCauseId, type DiagnosedCause } from '../status/cluster-status.ts'

/** The most causes shown of each kind, so that fifty agents with one fault don't push the next cause off the screen. */
const maxShownPerKind = 3

const groupByKind = (causes: readonly DiagnosedCause[]): readonly (readonly DiagnosedCause[])[] => [
  ...Map.groupBy(causes, ({ id }) => id).values(),
]

/** Returns the lists below the causes that are not empty. */
export const listClues = (causes: readonly DiagnosedCause[]): readonly (readonly [string, readonly string[]])[] =>
  Object.entries({
    'Changes that may or may not be the cause:': causes.flatMap(({ changes = [] }) => changes),
    'Recent errors in the logs:': causes.flatMap(({ recentErrors = [] }) => recentErrors),
  }).filter(([, clueLines]) => clueLines.length > 0)

export const wrapChange = (changeText: string, wrapColumns = defaultWrapColumns): readonly string[] =>
  wrapText(`  ${changeText}`, wrapColumns, '    ')

/** Nodes with the same cause share a sentence. */
function toSentences(causes: readonly DiagnosedCause[]): readonly string[] {
  const mergedTexts = mergeNodeProblems(causes.map(({ nodes, message }) => ({ node: nodes.join(', '), message })))
  return mergedTexts.length === causes.length
    ? causes.map(({ message }) => message)
    : mergedTexts.map(merged => `${merged}.`)
}

export const formatCauseSentences = (causes: readonly DiagnosedCause[]): readonly string[] =>
  groupByKind(causes)
    .map(toSentences)
    .flatMap(sameKindSentences => [
      ...sameKindSentences.slice(0, maxShownPerKind),
      ...(sameKindSentences.length > maxShownPerKind
        ? [`And ${sameKindSentences.length - maxShownPerKind} more like that; --json lists them.`]
        : []),
    ])

/**
 * Returns the suggested commands, without any that lead to `dcosctl check`, which has the same diagnosis. After a fix on
 * a node, it adds the suggestion to run `dcosctl status` again, unless a run is to be resumed, which checks by itself.
 */
export function listSuggestedCommandsForCauses(causes: readonly DiagnosedCause[]): readonly Suggestion[] {
  const allSuggestions = groupByKind(causes).flatMap(sameKindCauses =>
    sameKindCauses.slice(0, maxShownPerKind).flatMap(cause => cause.next),
  )
  const suggestions = uniqueSuggestions(allSuggestions).filter(suggestion => !pointsToCheck(suggestion))
  const endsWithRecheck = pointsToOverview(suggestions.at(-1) ?? '') || causes.at(-1)?.id === activeRunCauseId
  const hasNodeFix = causes.some(({ nodes, next }) => nodes.length > 0 && next.length > 0)
  return hasNodeFix && !endsWithRecheck ? [...suggestions, suggest`then look again:  dcosctl status`] : suggestions
}

/** Returns the causes and their clues as wrapped lines. */
export function formatCauseLines(causes: readonly DiagnosedCause[], columns = defaultWrapColumns): readonly string[] {
  const wrapCauses = (causesToWrap: readonly DiagnosedCause[]) =>
    formatCauseSentences(causesToWrap).flatMap(sentence => wrapText(sentence, columns, '  '))
  const clueLines = listClues(causes).flatMap(([clueHeading, clueTexts]) => [
    clueHeading,
    ...clueTexts.flatMap(clueText => wrapChange(clueText, columns)),
  ])
  // The clues follow their own cause, so that further causes don't push them off the screen.
  const { id } = causes.findLast(({ changes, recentErrors }) => changes?.length || recentErrors?.length) ?? {}
  const clueInsertIndex = causes.findLastIndex(cause => cause.id === id) + 1
  return [...wrapCauses(causes.slice(0, clueInsertIndex)), ...clueLines, ...wrapCauses(causes.slice(clueInsertIndex))]
}

/** Returns the causes as wrapped lines for the top of a page, followed by an empty line. */
export const formatCauseSection = (causes: readonly DiagnosedCause[]): readonly string[] =>
  causes.length === 0 ? [] : [...formatCauseLines(causes), '']

/** Returns the ` (cause: ID)` suffix that is printed after a symptom. */
export const formatCauseSuffix = (id: string | undefined): string => (id === undefined ? '' : ` (cause: ${id})`)

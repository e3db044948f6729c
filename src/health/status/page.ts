// Formats the text page of `dcosctl status`.

import type { Suggestion } from '../../base/text/suggestion.ts'
import { formatTable } from '../../base/text/table.ts'
import { defaultWrapColumns, formatBulletPoints, wrapWithoutBreakingCommand } from '../../base/text/wrap.ts'
import { formatCauseLines, listClues } from '../causes/format-causes.ts'
import { formatLabeledParagraph } from './backup-status.ts'
import { activeRunCauseId, type ClusterStatus, type DiagnosedCause } from './cluster-status.ts'
import { buildClusterStatusLayout, type StatusLayout } from './layout.ts'

/** A group of lines on the status page that is shortened as a unit. */
export interface StatusPageBlock {
  readonly lines: readonly string[]
  /** The minimum number of lines to keep when space is short. */
  readonly minLines: number
}

export const formatStatusPage = (clusterStatus: ClusterStatus, now: Date): string =>
  formatStatusLayout(buildClusterStatusLayout(clusterStatus, now))

export const formatStatusLayout = (statusLayout: StatusLayout): string =>
  buildStatusBlocks(statusLayout, [`${statusLayout.cluster.name} (${statusLayout.cluster.id})`, ''])
    .flatMap(({ lines }) => lines)
    .join('\n')

/**
 * Returns the page as blocks, wrapped at `defaultWrapColumns`: problems and suggestions first, then the heading and the rest.
 */
export function buildStatusBlocks(
  { causes, next, table: tableLayout, queryFailures: failureTexts, sections }: StatusLayout,
  headingLines: readonly string[] = [],
): readonly StatusPageBlock[] {
  // A paused run takes several lines, and after clues they would push the suggestions out of sight.
  const isCauseShownLast = ({ id }: DiagnosedCause) => id === activeRunCauseId && listClues(causes).length > 0
  return [
    shrinkableBlock(formatCauseLines(causes.filter(cause => !isCauseShownLast(cause)))),
    ...suggestionBlocks(next),
    shrinkableBlock(formatCauseLines(causes.filter(isCauseShownLast))),
    fixedBlock([...(causes.length + next.length > 0 ? [''] : []), ...headingLines]),
    fixedBlock(formatTable(tableLayout.head, tableLayout.rows, tableLayout.widths, false).split('\n')),
    shrinkableBlock(failureTexts.map(failureText => `  ${failureText}`)),
    fixedBlock(['']),
    ...sections.map(([sectionName, paragraphs]) => shrinkableBlock(formatLabeledParagraph(sectionName, paragraphs))),
  ]
}

function fixedBlock(rawLines: readonly string[]): StatusPageBlock {
  const wrappedLines = rawLines.flatMap(unwrappedLine => wrapWithoutBreakingCommand(unwrappedLine))
  return { lines: wrappedLines, minLines: rawLines.length }
}

const shrinkableBlock = (lines: readonly string[]): StatusPageBlock => ({
  ...fixedBlock(lines),
  minLines: Math.min(1, lines.length),
})

/** Formats suggestions the same way as errors do, so that people recognize them. */
const suggestionBlocks = (suggestions: readonly Suggestion[]): readonly StatusPageBlock[] =>
  suggestions.length > 0 ? [fixedBlock(['Try this:']), { lines: formatBulletPoints(suggestions), minLines: 2 }] : []

/** Fits the page into `maxLineCount` lines by cutting the ends off the longest blocks. */
export function fitBlocksToHeight(blocks: readonly StatusPageBlock[], maxLineCount: number): readonly string[] {
  const fittedBlocks = blocks.map(({ lines, minLines }) => ({ lines: [...lines], minLines }))
  let excessLineCount = fittedBlocks.reduce((sum, { lines }) => sum + lines.length, 0) - maxLineCount
  for (; excessLineCount > 0; excessLineCount--) {
    const [longestBlock] = fittedBlocks.filter(({ lines, minLines }) => lines.length > minLines).toSorted(byLength)
    if (!longestBlock) break
    longestBlock.lines.pop()
    longestBlock.lines.push(addEllipsis(longestBlock.lines.pop() ?? ''))
  }
  return fittedBlocks.flatMap(({ lines }) => lines).slice(0, maxLineCount)
}

const byLength = (a: StatusPageBlock, b: StatusPageBlock): number => b.lines.length - a.lines.length

const addEllipsis = (line: string): string =>
  line.endsWith(' …') ? line : `${line.slice(0, defaultWrapColumns - 2)} …`

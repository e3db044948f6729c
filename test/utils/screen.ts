// What every screen must keep to on a terminal of 80 columns.
import { expect } from 'vitest'
import { wrapText } from '../../src/base/text/wrap.ts'

/** The text fits that many lines, and says no sentence twice. */
export function expectShortScreen(text: string, maxLines: number): void {
  const lines = text.trimEnd().split('\n')
  const sentences = lines
    .flatMap(line => line.replace(/^[\d:]* *[+!.*-]? /, '').split(/(?<=\.) /))
    .filter(sentence => sentence.split(' ').length > 4)

  expect(lines.flatMap(line => wrapText(line, 80)).length, text).toBeLessThanOrEqual(maxLines)
  expect(sentences, text).toEqual([...new Set(sentences)])
}

/**
 * Leaves out the progress lines that say that a node begins, and that something takes long. Their number depends on the
 * nodes and on the machine's speed.
 */
export const withoutBeginningsAndWaits = (text: string): string =>
  text.replaceAll(/^\d\d:\d\d:\d\d [>.] .*\n( {11}.*\n)*/gm, '')

/** The nodes of which a progress line says that they begin, in order. */
export const listBegunNodes = (text: string): readonly string[] => text.match(/(?<=^\d\d:\d\d:\d\d > )[^:]+/gm) ?? []

/** With `--confirm`, a block says what is lost and what stops, and the screen of the run follows it. */
export function expectShortRun(text: string, maxLines: { summary: number; run: number }): void {
  const [summary = '', ...run] = withoutBeginningsAndWaits(text).split('\n\n')
  expect(summary).toMatch(/^(Lost|Stops) /m)
  expectShortScreen(summary, maxLines.summary)
  expectShortScreen(run.join('\n\n'), maxLines.run)
}

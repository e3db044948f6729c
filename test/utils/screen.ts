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

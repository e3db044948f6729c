// What must hold for the text of every plan.
import { expect } from 'vitest'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { formatPlan } from '../../../src/plan/text.ts'
import { firstList, noteTexts } from '../../utils/plan-notes.ts'

export const formatShortPlan = (plan: DcosPlan): string => formatPlan(plan, { isVerbose: false })
export const formatVerbosePlan = (plan: DcosPlan): string => formatPlan(plan, { isVerbose: true })

export const getSummary = (text: string): string => text.split(/\n\n(?:1\. |Notes)/)[0] ?? ''

/** Joins the lines, without headings and labels. */
const toProse = (text: string): string =>
  text.replaceAll(/^(Lost|Changes|Stops|Way back|Takes) {2,}|^(Notes|Time)$/gm, '').replaceAll(/\s+/g, ' ')

export function expectReadablePlan(plan: DcosPlan): void {
  for (const text of [formatShortPlan(plan), formatVerbosePlan(plan)]) {
    const summary = getSummary(text).split('\n')
    expect(summary.filter(line => line.length > 80)).toEqual([])

    const sentences = text
      .split(/\n\n|\n +[->?] |\n\d+\. /)
      .flatMap(block =>
        toProse(block)
          .trim()
          .split(/(?<=\.) /),
      )
      .filter(sentence => sentence.endsWith('.'))
    expect(sentences.filter((sentence, index) => sentences.indexOf(sentence) !== index)).toEqual([])
    for (const note of [...noteTexts(plan), ...(firstList(plan)?.items ?? [])])
      expect(toProse(text)).toContain(toProse(note))
  }
}

/** Checks both forms of the plan, and returns the verbose one. */
export function checkAndFormatPlan(plan: DcosPlan): string {
  expectReadablePlan(plan)
  return formatVerbosePlan(plan)
}

// Prints a plan in at most 80 columns, fit for a change ticket.

import { parseStoredSuggestion } from '../base/text/suggestion.ts'
import { defaultWrapColumns, wrapText } from '../base/text/wrap.ts'
import type { Action } from './actions.ts'
import type { Check } from './checks.ts'
import type { DcosPlan } from './dcos-plan.ts'
import { describeAction } from './describe.ts'
import { describePlanEstimate } from './estimate.ts'
import { formatTimeLimit } from './format-time-limit.ts'
import { collapseNameRanges } from './ranges.ts'
import type { Gate, Lane, LanePart, PlanPart, RollingPart } from './types.ts'

export const formatPlanSummary = ({ summary }: DcosPlan): readonly string[] =>
  summary ? [summary.title, ...summary.lines.flatMap(bullet), ''] : []

export function formatPlan(plan: DcosPlan): string {
  const lines = [plan.title, `Cluster ${plan.cluster.name}, id ${plan.cluster.id}`, '']
  lines.push(...formatPlanSummary(plan))
  plan.stages.forEach((stage, index) => {
    lines.push(`${index + 1}. ${stage.title}`)
    for (const part of stage.parts) lines.push(...partLines(part))
    lines.push('')
  })
  if (plan.accepted.length > 0) {
    lines.push('Accepted risks')
    for (const { what, by, reason } of plan.accepted) lines.push(...bullet(`${what}, by ${by}: ${reason}`))
    lines.push('')
  }
  if (plan.notes.length > 0) {
    lines.push('Notes')
    for (const note of plan.notes) lines.push(...bullet(String(parseStoredSuggestion(note))))
    lines.push('')
  }
  const estimate = describePlanEstimate(plan)
  if (estimate) lines.push(estimate.title, ...estimate.lines.flatMap(bullet), '')
  return lines.join('\n')
}

function partLines(part: PlanPart<Action, Check>): readonly string[] {
  if (part.kind !== 'rolling') return lanePartLines(part, '   ')
  if (part.lanes.length === 0) return []
  const names = (lanes: readonly Lane[]) => collapseNameRanges(lanes.map(({ node }) => node)).join(', ')
  const groups = groupLanesThatLookAlike(part)
  return [
    ...wrapText(`   ${describeRolling(part)}`, defaultWrapColumns, '   '),
    ...wrapText(`   ${names(part.lanes)}`, defaultWrapColumns, '   '),
    ...groups.flatMap(([first, ...others]) => {
      if (!first) return []
      const which =
        others.length === 0 ? '' : `${groups.length === 1 ? 'each node' : names([first, ...others])}, here for `
      return [
        ...wrapText(`   Steps for ${which}${first.node}:`, defaultWrapColumns, '   '),
        ...first.parts.flatMap(inner => lanePartLines(inner, '     ')),
      ]
    }),
  ]
}

/** The members of an ensemble may differ in their folders and settings. Gates, and ids in actions, are not compared. */
function groupLanesThatLookAlike({ lanes }: RollingPart<Action, Check>): readonly (readonly Lane<Action, Check>[])[] {
  const describeSteps = ({ parts }: Lane<Action, Check>) =>
    parts.flatMap(part => (part.kind === 'step' ? [part.action.do, ...describeAction(part.action)] : [])).join('\n')
  return [...Map.groupBy(lanes, describeSteps).values()]
}

function describeRolling(part: RollingPart): string {
  if (part.lanes.length === 1) return '1 node:'
  const order = part.order === 'by-rank' ? ', leaders last' : ''
  const soak = part.soak > 0 ? `, ${formatTimeLimit(part.soak)} of soak` : ''
  const canaries =
    part.canaries > 0
      ? `the first ${part.canaries === 1 ? 'as a canary' : `${part.canaries} as canaries`}${soak}, then `
      : ''
  const failures = part.budget.failures > 0 && part.order !== 'any' ? `; up to ${part.budget.failures} may fail` : ''
  return `${part.lanes.length} nodes: ${canaries}${part.atMost} at a time${order}${failures}:`
}

function lanePartLines(part: LanePart<Action, Check>, indent: string): readonly string[] {
  switch (part.kind) {
    case 'gate':
      return wrapText(`${indent}? ${part.title}${describeGateLimits(part)}`, defaultWrapColumns, `${indent}  `)
    case 'step':
      return [
        ...wrapText(
          `${indent}> ${part.title}${part.optional ? ' (a failure is only a warning)' : ''}`,
          defaultWrapColumns,
          `${indent}  `,
        ),
        ...describeAction(part.action).flatMap(line =>
          wrapText(`${indent}    ${line}`, defaultWrapColumns, `${indent}      `),
        ),
      ]
    case 'during':
      return [part.open, ...part.parts, part.close].flatMap(inner => lanePartLines(inner, `${indent}  `))
  }
}

function describeGateLimits({ patience, noOverride }: Gate): string {
  const output = [
    ...(patience.within === 0 ? [] : [`waits up to ${formatTimeLimit(patience.within)}`]),
    ...(noOverride === undefined ? [] : ['no override']),
  ]
  return output.length === 0 ? '' : ` (${output.join('; ')})`
}

const bullet = (text: string): readonly string[] => wrapText(`   - ${text}`, defaultWrapColumns, '     ')

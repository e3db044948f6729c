// Says in a plan what each service loses. Services that fare alike share a sentence. Pure.

import { formatCount, formatShortList } from '../../base/text/format.ts'
import { omitFalse } from '../builders.ts'
import { type KeyNote, stopNote } from '../notes.ts'
import { collapseNameRanges } from '../ranges.ts'
import { appOutageRisk, getAppOutageRisk, riskNote } from '../risks.ts'
import { getServiceName, type Impact, listExcess } from './may-go-down.ts'
import { compareNamesNaturally } from './ranks.ts'

/** The worst turn of a service. */
export interface Outcome {
  readonly impact: Impact
  /** What is still needed once instances have moved. */
  readonly needs: Impact['needs']
  /** Why instances that should start elsewhere can't. */
  readonly obstacle: string | undefined
  /** Some find no place after the drain either. */
  readonly isStranded: boolean
  /** It lacks instances that have only just ended or started. */
  readonly isAwaited: boolean
  readonly otherTurnCount?: number
}

const getName = ({ impact }: Outcome): string => getServiceName(impact.service)

function classify({ impact, needs, obstacle, isAwaited }: Outcome): 'single' | 'moved' | 'spared' | 'other' {
  if (impact.service.kind === 'framework' || impact.service.holds || obstacle || isAwaited) return 'other'
  if (needs) return needs === 'app-outage' ? 'single' : 'other'
  return listExcess(impact).length > 0 ? 'moved' : 'spared'
}

const describeSingles = (singles: readonly Outcome[]): string =>
  `${singles.length === 1 ? 'This app has' : 'These apps have'} one instance, which is DOWN until it runs elsewhere: ${singles.map(getName).join(', ')}.`

/** @param accepts the values of `--accept`. The name of a service also covers what a bare acceptance does */
export function noteRisks(outcomes: readonly Outcome[], accepts: readonly string[]): readonly KeyNote[] {
  const getRisk = (outcome: Outcome): string => {
    const ownRisk = getAppOutageRisk(getName(outcome))
    return outcome.needs === undefined || outcome.needs === 'name' || accepts.includes(ownRisk)
      ? ownRisk
      : outcome.needs
  }
  const { singles = [], others = [] } = Object.groupBy(outcomes, outcome =>
    classify(outcome) === 'single' && getRisk(outcome) === appOutageRisk ? 'singles' : 'others',
  )
  return [
    ...others.map(each =>
      riskNote({ name: getRisk(each), extent: [getName(each)], description: describeOutcome(each) }),
    ),
    ...(singles.length > 0
      ? [riskNote({ name: appOutageRisk, extent: singles.map(getName), description: describeSingles(singles) })]
      : []),
  ]
}

/** @param isCompared no acceptance covers the apps with one instance, so a saved plan is compared by them */
export function noteStops(outcomes: readonly Outcome[], isCompared = false): readonly KeyNote[] {
  const { single, moved, spared, other = [] } = Object.groupBy(outcomes, classify)
  const listShares = (group: readonly Outcome[]): string =>
    group.map(each => `${getName(each)} (${each.impact.lostCount} of its ${each.impact.size})`).join(', ')
  const note = (text: string, group: readonly Outcome[]): KeyNote => {
    const names = isCompared ? group.filter(({ needs }) => needs === 'app-outage').map(getName) : []
    const losses = names.flatMap(name => [{ what: `the outage of ${name}` }, { what: `the stop of all of ${name}` }])
    return { ...stopNote(text), ...(losses.length > 0 && { losses }) }
  }
  return [
    ...other.map(each => note(describeOutcome(each), [each])),
    ...(single ? [note(describeSingles(single), single)] : []),
    ...(moved
      ? [stopNote(`These instances move first, no more at once than their app can spare: ${listShares(moved)}.`)]
      : []),
    ...(spared
      ? [stopNote(`These instances start again elsewhere, while the others run: ${listShares(spared)}.`)]
      : []),
  ]
}

/** Returns a text such as `/db loses 2 of 3 instances with a1, and can spare 1`. */
export function describeImpact({ service, lost, lostCount, size, spare, downCount, displacedCount }: Impact): string {
  const name = getServiceName(service)
  const unit = service.kind === 'framework' && !service.schedulerAppId ? 'task' : 'instance'
  if (lostCount === 0) return `${name} loses a task that is starting`
  const nodes = [...new Set(lost.map(({ node }) => node))].toSorted(compareNamesNaturally)
  const where = `with ${formatShortList(collapseNameRanges(nodes))}`
  if (service.wantedCount === 1) return `${name} loses its only ${unit} ${where}`
  if (size <= 1) return `${name} loses its last healthy ${unit} ${where}`
  const lackCount = service.holds ? downCount : displacedCount
  const lack = lackCount > 0 ? `, lacks ${lackCount} already${service.holds ? '' : ' for want of an active agent'}` : ''
  const isBeyond = lostCount + lackCount > spare && (service.holds || service.kind !== 'framework')
  const total = formatCount(size, size < service.wantedCount && service.kind !== 'framework' ? `serving ${unit}` : unit)
  return `${name} loses ${lostCount} of ${total} ${where}${lack}${isBeyond ? `, and can spare ${spare}` : ''}`
}

function describeOutcome({ impact, needs, obstacle, isAwaited, otherTurnCount = 0 }: Outcome): string {
  const { service, lost, lostCount, size } = impact
  const moves = listExcess(impact).length > 0 && needs !== 'name'
  const sentences = omitFalse(
    `${describeImpact(impact)}${otherTurnCount > 0 ? `; it runs on ${formatCount(otherTurnCount, 'more agent')} of the plan` : ''}`,
    lost.some(({ hasVolume }) => hasVolume) &&
      (lostCount + otherTurnCount === 1
        ? 'That one holds a volume, and stays DOWN until its agent is active again'
        : 'They hold volumes, and stay DOWN until their agent is active again'),
    obstacle !== undefined &&
      `${moves ? 'They move first, but not all can' : lostCount === 1 ? "That one can't" : "They can't"} start elsewhere: ${obstacle}`,
    !obstacle && !service.holds && size === 1 && service.kind !== 'framework' && 'It is DOWN until that runs elsewhere',
    isAwaited && 'The run waits until it is whole',
  )
  return `${sentences.join('. ')}.`
}

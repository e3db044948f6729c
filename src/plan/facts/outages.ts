// Says for a plan what its agents' turns cost each service, and which acceptances that needs. Pure.

import { formatCount, formatShortList } from '../../base/text/format.ts'
import type { Tolerance } from '../actions/node.ts'
import { omitFalse } from '../builders.ts'
import { type KeyNote, listNote } from '../notes.ts'
import { collapseNameRanges } from '../ranges.ts'
import { getAppOutageRisk, riskNote } from '../risks.ts'
import type { NodeName } from '../types.ts'
import { sanitizeServiceName } from '../values.ts'
import {
  createTurnJudge,
  getServiceName,
  type Impact,
  isTolerated,
  listExcess,
  type ServicesView,
  type Turn,
} from './may-go-down.ts'
import { compareNamesNaturally } from './ranks.ts'
import type { Instance, Service } from './services.ts'
import { steadySeconds } from './task-ledger.ts'
import { taskLossRisk } from './tasks.ts'

/** The instances of an app that find no place on other agents. */
export interface Shortage {
  readonly count: number
  /** Such as `no other agent has the memory`. */
  readonly reason: string
}

/** Places these instances on the active agents besides `closedNodes`. */
export type FindShortages = (
  requests: readonly { readonly service: Service; readonly instances: readonly Instance[] }[],
  closedNodes: readonly NodeName[],
) => ReadonlyMap<Service, Shortage>

export const noDeactivationText = 'before DC/OS 2.0, no agent can be deactivated'

export interface OutageQuestion extends Pick<Turn, 'nodes' | 'ends'>, Pick<Tolerance, 'restartsSingleApps'> {
  /** They get no tasks afterwards, so their losses add up. */
  readonly stayDown?: boolean
  /** A text says why no instance can move first. */
  readonly findShortages: FindShortages | string
  /** The tasks themselves need an acceptance, which covers what a bare one does. */
  readonly asksOnlyNames?: boolean
  /** The values of `--accept`. */
  readonly accepts: readonly string[]
}

export interface Outages {
  readonly notes: readonly KeyNote[]
  readonly tolerance: Tolerance
  /** The apps of which an instance will find no place. */
  readonly stranded: readonly string[]
}

interface Outcome {
  readonly impact: Impact
  readonly needs: Impact['needs']
  /** Why instances that should start elsewhere can't. */
  readonly obstacle: string | undefined
  /** It lacks instances that have only just ended or started. */
  readonly isAwaited: boolean
}

/** @param now in seconds since 1970 */
export function planOutages(view: ServicesView, now: number, question: OutageQuestion): Outages {
  const { nodes, ends, stayDown, accepts, restartsSingleApps } = question
  const judge = createTurnJudge(view)
  const turns = stayDown ? [nodes] : nodes.map(node => [node])
  const all = turns.flatMap(turn => findOutcomes(judge({ nodes: turn, ends }), turn, now, question))
  const byService = Map.groupBy(all, ({ impact }) => impact.service)
  const outcomes = [...byService.values()]
    .flatMap(own => own.toSorted((a, b) => rank(b) - rank(a) || b.impact.lostCount - a.impact.lostCount).slice(0, 1))
    .toSorted((a, b) => compareNamesNaturally(a.impact.service.name, b.impact.service.name))
  const isFree = ({ impact, needs }: Outcome): boolean =>
    isTolerated({ ...impact, needs }, { ...(restartsSingleApps && { restartsSingleApps }) }) ||
    (question.asksOnlyNames === true && needs !== 'name')
  const { free = [], risky = [] } = Object.groupBy(outcomes, outcome => (isFree(outcome) ? 'free' : 'risky'))
  const getName = ({ impact }: Outcome): string => getServiceName(impact.service)
  const describe = (outcome: Outcome): string => describeOutcome(outcome, byService.get(outcome.impact.service) ?? [])
  const risks = risky.map(outcome => {
    const [name, ownRisk] = [getName(outcome), getAppOutageRisk(getName(outcome))]
    const names = outcome.needs === 'name' ? { name: ownRisk } : { name: outcome.needs ?? '', alsoCoveredBy: [ownRisk] }
    return riskNote({ ...names, extent: [name], description: `${describe(outcome)}.` })
  })
  const isNotable = (outcome: Outcome): boolean =>
    stayDown === true ||
    question.asksOnlyNames === true ||
    rank(outcome) > 0 ||
    outcome.impact.service.kind === 'framework'
  const told = free.filter(isNotable)
  const stopping = told.filter(({ needs }) => restartsSingleApps && needs === 'app-outage').map(getName)
  const losses = stopping.flatMap(name => [{ what: `the outage of ${name}` }, { what: `the stop of all of ${name}` }])
  const neededNames = risky.flatMap(outcome => (outcome.needs === 'name' ? getAppOutageRisk(getName(outcome)) : []))
  const covered = risky.filter(({ needs }) => needs !== 'name').map(getName)
  return {
    notes: [...risks, ...(told.length > 0 ? [{ ...listNote('stop', 'Tasks end', told.map(describe)), losses }] : [])],
    tolerance: {
      ...toTolerance([...accepts, ...neededNames]),
      ...(covered.length > 0 && { covered }),
      ...(restartsSingleApps && { restartsSingleApps }),
    },
    stranded: outcomes.filter(({ obstacle }) => stayDown && obstacle).map(({ impact }) => impact.service.name),
  }
}

/** Picks the services that these values of `--accept` name. */
export function toTolerance(accepts: readonly string[]): Tolerance {
  const prefix = getAppOutageRisk('')
  const named = [...new Set(accepts)].flatMap(name =>
    name.startsWith(prefix) ? sanitizeServiceName(name.slice(prefix.length)) : [],
  )
  return named.length > 0 ? { named } : {}
}

const rank = ({ needs, isAwaited, impact }: Outcome): number =>
  needs === 'name' ? 4 : needs ? 3 : isAwaited ? 2 : listExcess(impact).length > 0 ? 1 : 0

function findOutcomes(
  impacts: readonly Impact[],
  nodes: readonly NodeName[],
  now: number,
  { findShortages, stayDown }: OutageQuestion,
): readonly Outcome[] {
  const hit = impacts.filter(({ lostCount, needs }) => lostCount > 0 || needs)
  const requests = hit.flatMap(impact => {
    const { service, lost } = impact
    const instances = stayDown && service.kind !== 'framework' && !service.holds ? lost : listExcess(impact)
    return instances.length > 0 ? { service, instances } : []
  })
  const shortages =
    typeof findShortages === 'string'
      ? new Map(requests.map(({ service, instances }) => [service, { count: instances.length, reason: findShortages }]))
      : findShortages(requests, nodes)
  return hit.map(impact => {
    const { service, lostCount, spare, size, hasCrashed } = impact
    const { count = 0, reason } = shortages.get(service) ?? {}
    const hasMoved = listExcess(impact).length > 0 && count <= (stayDown ? spare : 0)
    const wouldDoWhole = service.holds ? lostCount <= spare : size <= 1
    const isAwaited =
      impact.needs === 'name' && wouldDoWhole && !hasCrashed && now - service.unsettledAt < steadySeconds
    const needsOfFramework = service.kind === 'framework' && !service.schedulerAppId ? taskLossRisk : undefined
    return { impact, obstacle: reason, isAwaited, needs: hasMoved || isAwaited ? needsOfFramework : impact.needs }
  })
}

/** Returns a text such as `/db loses 2 of 3 instances with a1, and can spare 1`. */
export function describeImpact({ service, lost, lostCount, size, spare, downCount }: Impact): string {
  const name = getServiceName(service)
  const unit = service.kind === 'framework' && !service.schedulerAppId ? 'task' : 'instance'
  if (lostCount === 0) return `${name} loses a task that is starting`
  const nodes = [...new Set(lost.map(({ node }) => node))].toSorted(compareNamesNaturally)
  const where = `with ${formatShortList(collapseNameRanges(nodes))}`
  if (service.wantedCount === 1) return `${name} loses its only ${unit} ${where}`
  if (size <= 1) return `${name} loses its last healthy ${unit} ${where}`
  const lack = service.holds && downCount > 0 ? `, lacks ${downCount} already` : ''
  const isBeyond =
    lostCount + (service.holds ? downCount : 0) > spare && (service.holds || service.kind !== 'framework')
  return `${name} loses ${lostCount} of ${formatCount(size, unit)} ${where}${lack}${isBeyond ? `, and can spare ${spare}` : ''}`
}

/** @param all those of its service, one for each turn */
function describeOutcome(outcome: Outcome, all: readonly Outcome[]): string {
  const { impact, needs, obstacle, isAwaited } = outcome
  const { service, lost, lostCount, spare, size } = impact
  const otherCount = all.length - 1
  const moves = listExcess(impact).length > 0 && needs !== 'name'
  return omitFalse(
    `${describeImpact(impact)}${otherCount > 0 ? `; it runs on ${formatCount(otherCount, 'more agent')} of the plan` : ''}`,
    lost.some(({ hasVolume }) => hasVolume) &&
      (lostCount + otherCount === 1
        ? 'That one holds a volume, and stays DOWN until its agent is active again'
        : 'They hold volumes, and stay DOWN until their agent is active again'),
    moves && `They move first, ${spare} at a time`,
    obstacle !== undefined && `${moves ? 'Not all can' : "They can't"} start elsewhere: ${obstacle}`,
    !obstacle && !service.holds && size === 1 && service.kind !== 'framework' && 'DOWN until it runs elsewhere',
    isAwaited && 'The run waits until it is whole',
  ).join('. ')
}

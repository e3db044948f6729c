// Counts the room for an agent's instances during a run: which can't move, which must move first, and whether the drain may begin.

import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import { listUnplacedInstances } from '../../operations/capacity/displaced.ts'
import { compareBySize, fetchRoom } from '../../operations/capacity/find-room.ts'
import type { Check } from '../../plan/checks.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import {
  countStillSpare,
  getServiceName,
  type Impact,
  isTolerated,
  listExcess,
  listMovable,
} from '../../plan/facts/may-go-down.ts'
import type { Shortage } from '../../plan/facts/outages.ts'
import type { Instance, Service } from '../../plan/facts/services.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import { type CheckVerdict, listChecks, type NodeName } from '../../plan/types.ts'

type PickInstances = (impact: Impact) => readonly Instance[]

/** Returns the apps of which a picked instance finds no place outside this agent. */
export async function findImmovable(
  ctx: ClusterContext,
  impacts: readonly Impact[],
  node: NodeName,
  pick: PickInstances = listExcess,
): Promise<ReadonlyMap<Service, Shortage>> {
  const requests = impacts.map(impact => ({ service: impact.service, instances: pick(impact) }))
  const needed = requests.filter(({ instances }) => instances.length > 0)
  return needed.length > 0 ? (await fetchRoom(ctx))(needed, [node]) : new Map()
}

/** What a plan promises that needs every instance of an agent back before the agent is. */
interface PlannedDrain {
  readonly turn: Extract<Check, { type: 'may-go-down' }>
  /** The apps for which the plan has found no room. */
  readonly stranded: readonly string[]
}

/** A maintenance has none: it activates the agent again, and an instance without a place returns there. */
function findPlannedDrain({ plan }: GateRunInfo, node: NodeName): PlannedDrain | undefined {
  if (!plan || getRunbookTraits(plan).patchesHosts) return undefined
  const checks = listChecks(plan as DcosPlan).filter(check => 'node' in check && check.node === node)
  const turn = checks.find(check => check.type === 'may-go-down')
  const stranded = checks.flatMap(check => (check.type === 'tasks-return' && check.stranded) || [])
  return turn?.movesFirst ? { turn, stranded } : undefined
}

export interface MoveOrder {
  /** The apps whose gaps a smaller instance could take. They move one after the other, before all others. */
  readonly squeezed: readonly string[]
  /** Returns the instances that must be elsewhere before the drain. */
  readonly listToMove: PickInstances
  /** Puts the apps with the largest instances first. */
  sort(impacts: readonly Impact[]): readonly Impact[]
}

export async function orderMoves(
  ctx: ClusterContext,
  run: GateRunInfo,
  impacts: readonly Impact[],
  node: NodeName,
): Promise<MoveOrder> {
  const drain = findPlannedDrain(run, node)
  // The drain ends all that is left at once. So a squeezed app leaves whole, if it may lose an instance at all.
  const listAll: PickInstances = impact => {
    const mayLoseOne = drain && (countStillSpare(impact) > 0 || isTolerated(impact, drain.turn))
    return mayLoseOne ? listMovable(impact) : listExcess(impact)
  }
  const squeezed = await findSqueezedApps(ctx, impacts, node, listAll)
  return {
    squeezed,
    listToMove: impact => (squeezed.includes(impact.service.name) ? listAll(impact) : listExcess(impact)),
    sort: unsorted => unsorted.toSorted((a, b) => compareBySize(a.service, b.service)),
  }
}

/** Marathon takes the first offer that fits, so each smaller instance may spoil one gap for a larger one. */
async function findSqueezedApps(
  ctx: ClusterContext,
  impacts: readonly Impact[],
  node: NodeName,
  pick: PickInstances,
): Promise<readonly string[]> {
  const moving = impacts
    .map(impact => ({ service: impact.service, instances: pick(impact) }))
    .filter(({ instances }) => instances.length > 0)
  const countSmaller = (app: Service): number =>
    moving.filter(({ service }) => compareBySize(app, service) < 0).flatMap(({ instances }) => instances).length
  const larger = moving.filter(({ service }) => countSmaller(service) > 0)
  if (larger.length === 0) return []

  const findShortages = await fetchRoom(ctx)
  const isSqueezed = ({ service, instances }: (typeof moving)[number]): boolean => {
    if (findShortages([{ service, instances }], [node]).size > 0) return false
    const withMargin = [...instances, ...listUnplacedInstances(countSmaller(service))]
    return findShortages([{ service, instances: withMargin }], [node]).get(service)?.isFull === true
  }
  return larger.filter(isSqueezed).map(({ service }) => service.name)
}

/** The failure of an app whose instances would find no place once this agent is drained. */
export const nameLackOfRoom = (node: NodeName, appId: string): string => `before ${node}: ${appId} has no place`

/** Fails if room that the plan has counted on is gone, since Mesos can't cancel a drain. */
export async function judgeRoom(
  ctx: ClusterContext,
  run: GateRunInfo,
  impacts: readonly Impact[],
  node: NodeName,
): Promise<readonly CheckVerdict[]> {
  const drain = findPlannedDrain(run, node)
  if (!drain) return []

  const shortages = await findImmovable(ctx, impacts, node, listMovable)
  const placeless = [...shortages].filter(
    ([app, { fitsAfterDrain }]) => !fitsAfterDrain && !drain.stranded.includes(app.name),
  )
  if (placeless.length === 0) return []

  const texts = placeless.map(([app, { reason }]) => `${getServiceName(app)} can't start elsewhere any more: ${reason}`)
  const verdict: CheckVerdict = {
    passed: false,
    observed: formatShortList(texts, '; '),
    expected: 'room for the instances that the drain ends',
    suggestion: suggest`make room on other agents; or drain ${node} and leave these instances down:  ${gateOverrideCommandTemplate}`,
    differences: placeless.map(([app]) => nameLackOfRoom(node, app.name)),
  }
  return [verdict]
}

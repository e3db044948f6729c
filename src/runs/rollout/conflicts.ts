// Keeps agents from going down together if a service can't spare both.

import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { maxSharedAgeMs } from '../../cluster/discovery/request-cache.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import { fetchRoom } from '../../operations/capacity/find-room.ts'
import type { Action } from '../../plan/actions.ts'
import type { Check } from '../../plan/checks.ts'
import { createTurnJudge, getServiceName, type Impact, listExcess, listMovable } from '../../plan/facts/may-go-down.ts'
import type { Instance, Service } from '../../plan/facts/services.ts'
import { type Lane, listLaneSteps, type NodeName } from '../../plan/types.ts'
import { freshAnswerMs, type LedgerView, readLedger } from './ledger.ts'
import { hasLastStepFinished } from './progress.ts'

type TurnJudge = ReturnType<typeof createTurnJudge>

/** A restart that may end some tasks is taken to end all. */
const endsTasks = ({ parts }: Lane<Action, Check>): boolean =>
  parts.some(part => {
    if (part.kind !== 'gate' || part.check.type !== 'may-go-down') return false
    const { stop } = part.check
    if (stop.kind === 'restart') return stop.accepted.length + stop.acceptedFrameworks.length > 0
    return stop.kind === 'ends-all'
  })

const movesInstances = (lane: Lane<Action, Check>): boolean =>
  listLaneSteps(lane).some(({ action }) => action.type === 'move-instances')

/**
 * Returns a function that says why an agent must wait for the other busy ones. What would keep it waiting without
 * them is left to its gate, which can be overridden.
 */
export async function createConflictFinder(
  ctx: ClusterContext,
  run: GateRunInfo,
  lanes: readonly Lane<Action, Check>[],
  { busyNodes, candidates }: { readonly busyNodes: readonly NodeName[]; readonly candidates: readonly NodeName[] },
): Promise<(node: NodeName) => string | undefined> {
  if (busyNodes.length === 0) return () => undefined
  const ending = new Set(lanes.filter(endsTasks).map(({ node }) => node))
  const busy = busyNodes.map(node => [node, ending.has(node) && !hasLastStepFinished(run, node)] as const)
  const createJudge = (view: LedgerView) => createTurnJudge({ ...view, services: view.snapshot.services })
  const findSharedService = (judge: TurnJudge, node: NodeName): string | undefined => {
    const others = new Map(busy.filter(([other]) => other !== node))
    for (const { service, sharedWith, awaited } of judge({ nodes: [node], ends: () => ending.has(node), others })) {
      if (sharedWith) return `${getServiceName(service)} also runs on ${sharedWith}`
      if (awaited.some(task => others.has(task.node))) return `${getServiceName(service)} has to recover first`
    }
    return undefined
  }
  const mustAllWait = (judge: TurnJudge): boolean => candidates.every(node => findSharedService(judge, node))
  const judge = createJudge(
    await readLedger(ctx, run, {
      concerns: () => true,
      waitsFor: view => mustAllWait(createJudge(view)),
      ...(ending.size > 0 ? { maxAgeMs: freshAnswerMs } : { maxAgeMs: maxSharedAgeMs, ignoresSteps: true }),
    }),
  )
  const going = busy.flatMap(([node, isEnding]) => (isEnding ? node : []))
  const needsRoom = lanes.slice(0, 1).some(movesInstances) && !mustAllWait(judge)
  const findShortages = needsRoom ? await fetchRoom(ctx) : undefined
  /** What an app can spare must find resources elsewhere, and the rest also ports and constraints that fit. */
  const findCrampedApp = (node: NodeName): Service | undefined => {
    const nodes = [...new Set([node, ...going])]
    if (!findShortages || !going.some(other => other !== node)) return undefined
    const impacts = nodes.flatMap(each => judge({ nodes: [each], ends: () => true }))
    const place = (pick: (impact: Impact) => readonly Instance[]) => [
      ...findShortages(
        impacts
          .map(impact => ({ service: impact.service, instances: pick(impact) }))
          .filter(({ instances }) => instances.length > 0),
        nodes,
      ),
    ]
    const [cramped] = place(listExcess)[0] ?? place(listMovable).find(([, { isFull }]) => isFull) ?? []
    return cramped
  }
  return node => {
    const sharing = findSharedService(judge, node)
    const cramped = sharing === undefined ? findCrampedApp(node) : undefined
    return cramped ? `${getServiceName(cramped)} needs room to move` : sharing
  }
}

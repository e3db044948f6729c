// The step that has Marathon replace the instances on an agent which their apps can't spare at once.

import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage, OperationError } from '../../base/errors.ts'
import { formatDuration } from '../../base/text/durations.ts'
import { formatCount, formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { killInstances, resetLaunchDelay } from '../../clients/marathon/kill-instances.ts'
import { fetchLaunchQueue } from '../../clients/marathon/queue.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon.ts'
import type { GateRunInfo, StepContext } from '../../engine/ports.ts'
import { deactivateAgentHandler } from '../../operations/nodes/drain-agent.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { type Impact, listExcess } from '../../plan/facts/may-go-down.ts'
import type { Service } from '../../plan/facts/services.ts'
import { getServiceKey } from '../../plan/facts/task-ledger.ts'
import { getAppOutageRisk } from '../../plan/risks.ts'
import { isAccepted, type NodeName } from '../../plan/types.ts'
import { freshAnswerMs, type LedgerView, readLedger } from './ledger.ts'
import { findImmovable, judgeTurn } from './may-go-down-gate.ts'
import { noRun } from './progress.ts'

/** An app that this step waits for. */
interface Wait {
  readonly since: number
  /** The tasks that were told to end, and how many instances served before. None if it lacked some by itself. */
  readonly killed: readonly string[]
  readonly servingCount: number
  isDelayReset?: boolean
}

interface Move {
  readonly ctx: ClusterContext
  readonly run: GateRunInfo
  readonly node: NodeName
  readonly log: StepContext['log']
  /** All by the id of the app. */
  readonly waits: Map<string, Wait>
  readonly movedCounts: Map<string, number>
  readonly givenUp: Set<string>
}

/** It finds its work anew in each round, so repeating it is safe. */
export const moveInstancesHandler: ActionHandler<'move-instances'> = {
  probe: async () => 'absent',

  async perform(action, ctx, step) {
    const { node, id, within, every } = action
    await deactivateAgentHandler.perform({ do: 'deactivate-agent', node, id }, ctx, step)
    const run = step.getRunInfo?.() ?? noRun
    const move: Move = { ctx, run, node, log: step.log, waits: new Map(), movedCounts: new Map(), givenUp: new Set() }
    // As long as a gate may wait.
    const endsAt = performance.now() + 2 * within * 1000
    for (let answeredAt = performance.now(); ;) {
      // An election hides the tasks for a while.
      const view = await advance(move).catch((error: unknown) =>
        performance.now() - answeredAt < within * 1000 ? void step.log(errorMessage(error)) : Promise.reject(error),
      )
      // The next gate would wait for such a lack too, but can't move what a scaling makes too many meanwhile.
      const awaitsOthers =
        performance.now() < endsAt &&
        view?.missing.some(task => task.node !== node && !view.isExcused(task.node) && task.isApp)
      if (view && move.waits.size === 0 && !awaitsOthers) return describeMove(move)
      if (view) {
        answeredAt = performance.now()
        await endOverdueWaits(move, action)
      }
      await pause(Math.min(Math.max(every, 1), 5) * 1000, undefined, { signal: step.signal })
    }
  },
}

/** Counts again, and kills the next instances of each app that is whole. */
async function advance(move: Move): Promise<LedgerView> {
  const { ctx, run, node, waits } = move
  const view = await readLedger(ctx, run, {
    concerns: () => true,
    maxAgeMs: move.movedCounts.size > 0 ? 0 : freshAnswerMs,
  })
  const crowded = judgeTurn(view, run, node).filter(
    impact => listExcess(impact).length > 0 && !move.givenUp.has(impact.service.name),
  )
  const { marathon } = await findMarathonLeader(ctx)
  for (const [id, wait] of waits) {
    const isLacking = crowded.some(({ service, downCount }) => service.name === id && downCount > 0)
    if (!isLacking && isReplaced(view, id, wait)) waits.delete(id)
    else if (wait.killed.length > 0) wait.isDelayReset ||= await resetLaunchDelay(marathon, id)
  }
  const due = crowded.filter(({ service }) => !waits.has(service.name))
  // The gate after this step says why they must stay.
  const immovable = await findImmovable(ctx, due, node)
  for (const impact of due.filter(({ service }) => !immovable.has(service))) {
    const { name: id, kind, servingCount } = impact.service
    const killed = chooseTasks(impact)
    if (killed.length > 0) {
      move.log(
        `${id}: replacing ${formatCount(killed.length, 'instance')}; ${impact.lostCount} of ${impact.size} run on ${node}`,
      )
      await killInstances(marathon, { id, isPod: kind === 'pod' }, killed)
      move.movedCounts.set(id, (move.movedCounts.get(id) ?? 0) + killed.length)
    }
    waits.set(id, { since: performance.now(), killed, servingCount: killed.length > 0 ? servingCount : 0 })
  }
  return view
}

/** Always the same ones, since a task may still serve for a while after a kill whose answer was lost. */
const chooseTasks = (impact: Impact): readonly string[] =>
  impact.downCount > 0
    ? []
    : listExcess(impact)
        .slice(-impact.spare)
        .map(({ taskId }) => taskId)

function isReplaced({ snapshot }: LedgerView, id: string, { killed, servingCount }: Wait): boolean {
  const app: Service | undefined = snapshot.services.get(getServiceKey({ service: id, isApp: true }))
  return (
    !app ||
    (app.servingCount >= Math.min(servingCount, app.wantedCount) &&
      !app.instances.some(({ taskId }) => killed.includes(taskId)))
  )
}

/** @throws OperationError unless the outage of each was accepted, or it has never been steady */
async function endOverdueWaits(move: Move, { within }: ActionOf<'move-instances'>): Promise<void> {
  const { ctx, run, node, waits } = move
  const overdue = [...waits].flatMap(([id, { since }]) => (performance.now() - since >= within * 1000 ? id : []))
  if (overdue.length === 0) return
  const { missing } = await readLedger(ctx, run, { concerns: ({ isApp }) => isApp === true })
  const queue = await findMarathonLeader(ctx).then(({ marathon }) => fetchLaunchQueue(marathon))
  const explain = (id: string): string => {
    const entry = queue.find(({ appId }) => appId === id)
    if (!entry) return `the replacement in ${id} does not get healthy`
    if (entry.waits === 'after-failures') return `the replacement in ${id} fails`
    return `the replacement in ${id} finds no place${entry.offerDeclineReason ? ` (${entry.offerDeclineReason})` : ''}`
  }
  const accepted = (run.plan as DcosPlan | undefined)?.accepted ?? []
  const fatal = overdue.filter(
    id => !isAccepted(accepted, getAppOutageRisk(id)) && missing.some(task => task.service === id),
  )
  if (fatal.length > 0)
    throw Object.assign(
      new OperationError(`${formatShortList(fatal.map(explain), '; ')}, after ${formatDuration(within)}`),
      { remedy: suggest`${node} takes tasks again. Make room on other agents, or repair the app:  dcosctl status` },
    )
  for (const id of overdue) {
    move.log(explain(id), 'warning')
    move.givenUp.add(id)
    waits.delete(id)
  }
}

function describeMove({ node, movedCounts }: Move): string {
  const moved = [...movedCounts].map(([id, count]) => `${count} of ${id}`)
  return `${node} is deactivated; ${moved.length > 0 ? `moved ${formatShortList(moved)}` : 'nothing had to move'}`
}

// The step that has Marathon replace the instances on an agent which their apps can't spare at once.

import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage, OperationError } from '../../base/errors.ts'
import { formatDuration } from '../../base/text/durations.ts'
import { formatCount, formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { killInstances, resetLaunchDelay } from '../../clients/marathon/kill-instances.ts'
import { fetchLaunchQueue, type LaunchQueueEntry } from '../../clients/marathon/queue.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import type { GateRunInfo, StepContext } from '../../engine/ports.ts'
import { deactivateAgentHandler } from '../../operations/nodes/drain-agent.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { countStillSpare, type Impact } from '../../plan/facts/may-go-down.ts'
import type { Instance, Service } from '../../plan/facts/services.ts'
import { getServiceKey } from '../../plan/facts/task-ledger.ts'
import { getAppOutageRisk } from '../../plan/risks.ts'
import { isAccepted, type NodeName } from '../../plan/types.ts'
import { freshAnswerMs, type LedgerView, readLedger } from './ledger.ts'
import { judgeTurn } from './may-go-down-gate.ts'
import { listDeclineReasons } from './missing-tasks.ts'
import { findImmovable, type MoveOrder, orderMoves } from './room.ts'

/** An app that this step waits for. */
interface Wait {
  readonly since: number
  /** The tasks that were told to end, and how many instances served before. None if it lacked some by itself. */
  readonly killed: readonly string[]
  readonly servingCount: number
  /** What the wait may take beyond the time limit: the old task's grace period, and the time that stands in for a check. */
  readonly extraSeconds: number
  isDelayReset?: boolean
  hasSaidEnding?: boolean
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
  order?: MoveOrder
}

/** It finds its work anew in each round, so repeating it is safe. */
export const moveInstancesHandler: ActionHandler<'move-instances'> = {
  probe: async () => 'absent',

  async perform(action, ctx, step) {
    const { node, id, within, every } = action
    await deactivateAgentHandler.perform({ type: 'deactivate-agent', node, id }, ctx, step)
    const run = step.getRunInfo()
    const move: Move = { ctx, run, node, log: step.log, waits: new Map(), movedCounts: new Map(), givenUp: new Set() }
    // As long as a gate may wait.
    const endsAt = performance.now() + 2 * within * 1000
    for (let answeredAt = performance.now(); ;) {
      // An election hides the tasks for a while.
      const view = await advance(move).catch((error: unknown) =>
        performance.now() - answeredAt < within * 1000 ? void step.log(errorMessage(error)) : Promise.reject(error),
      )
      if (view) {
        const isSettling = performance.now() < endsAt && mayNeedMoreMoves(view, move)
        if (move.waits.size === 0 && !isSettling) return describeMove(move)
        answeredAt = performance.now()
        await endOverdueWaits(move, action)
      }
      await pause(Math.min(Math.max(every, 1), 5) * 1000, undefined, { signal: step.signal })
    }
  },
}

/** The next gate would wait for these too, but it can't move what is too much for this agent afterwards. */
function mayNeedMoreMoves(view: LedgerView, { run, node }: Move): boolean {
  if (view.missing.some(task => task.isApp && task.node !== node && !view.isExcused(task.node))) return true
  return judgeTurn(view, run, node).some(({ service, needs }) => needs === 'name' && service.startingCount > 0)
}

/** Counts again, and kills the next instances of each app that is whole. */
async function advance(move: Move): Promise<LedgerView> {
  const { ctx, run, node, waits } = move
  const view = await readLedger(ctx, run, {
    concerns: () => true,
    maxAgeMs: move.movedCounts.size > 0 ? 0 : freshAnswerMs,
  })
  const impacts = judgeTurn(view, run, node)
  move.order ??= await orderMoves(ctx, run, impacts, node)
  const { squeezed, listToMove, sort } = move.order
  const crowded = impacts.filter(impact => listToMove(impact).length > 0 && !move.givenUp.has(impact.service.name))

  await followWaits(move, view, crowded)
  if (squeezed.some(id => waits.has(id))) return view

  // The gate after this step says why the immovable ones must stay.
  const idle = sort(crowded.filter(({ service }) => !waits.has(service.name)))
  const immovable = await findImmovable(ctx, idle, node, listToMove)
  const due = idle.filter(({ service }) => !immovable.has(service))
  const firstSqueezed = due.find(({ service }) => squeezed.includes(service.name))
  for (const impact of firstSqueezed ? [firstSqueezed] : due) await replaceNext(move, impact, listToMove(impact))
  return view
}

/** Ends the waits for apps that are whole again. */
async function followWaits({ ctx, waits, log }: Move, view: LedgerView, crowded: readonly Impact[]): Promise<void> {
  const { marathon } = await findMarathonLeader(ctx)
  for (const [id, wait] of waits) {
    const app = findApp(view, id)
    const isLacking = crowded.some(({ service, downCount }) => service.name === id && downCount > 0)
    if (!app || (!isLacking && isReplaced(app, wait))) {
      waits.delete(id)
      continue
    }

    if (isStillEnding(app, wait) && app.graceSeconds && !wait.hasSaidEnding) {
      log(`${id}: the old task is still ending, which may take ${formatDuration(app.graceSeconds)}`, 'milestone')
      wait.hasSaidEnding = true
    }
    if (wait.killed.length > 0) wait.isDelayReset ||= await resetLaunchDelay(marathon, id)
  }
}

/** Kills as many of these instances as the app can spare. While it lacks one, this only begins a wait. */
async function replaceNext(move: Move, impact: Impact, instances: readonly Instance[]): Promise<void> {
  const { name: id, kind, servingCount, graceSeconds = 0, readyAfterSeconds = 0 } = impact.service
  // Always the same ones, since a task may still serve for a while after a kill whose answer was lost.
  const batch = impact.downCount > 0 ? [] : instances.slice(-Math.max(1, countStillSpare(impact)))
  const killed = batch.map(({ taskId }) => taskId)

  if (killed.length > 0) {
    const share = `${impact.lostCount} of its ${impact.size} run here`
    move.log(`${id}: replacing ${formatCount(killed.length, 'instance')}; ${share}`, 'milestone')
    await killInstances((await findMarathonLeader(move.ctx)).marathon, { id, isPod: kind === 'pod' }, killed)
    move.movedCounts.set(id, (move.movedCounts.get(id) ?? 0) + killed.length)
  }
  move.waits.set(id, {
    since: performance.now(),
    killed,
    servingCount: killed.length > 0 ? servingCount : 0,
    extraSeconds: graceSeconds + readyAfterSeconds,
  })
}

const findApp = ({ snapshot }: LedgerView, id: string): Service | undefined =>
  snapshot.services.get(getServiceKey({ service: id, isApp: true }))

const isStillEnding = ({ instances }: Service, { killed }: Wait): boolean =>
  instances.some(({ taskId }) => killed.includes(taskId))

const isReplaced = (app: Service, wait: Wait): boolean =>
  app.servingCount >= Math.min(wait.servingCount, app.wantedCount) && !isStillEnding(app, wait)

/** @throws OperationError unless the outage of each was accepted, or it has never been steady */
async function endOverdueWaits(move: Move, { within }: ActionOf<'move-instances'>): Promise<void> {
  const { ctx, run, node, waits } = move
  const getLimitSeconds = ({ extraSeconds }: Wait): number => within + extraSeconds
  const overdue = [...waits].filter(([, wait]) => performance.now() - wait.since >= getLimitSeconds(wait) * 1000)
  if (overdue.length === 0) return

  const view = await readLedger(ctx, run, { concerns: ({ isApp }) => isApp === true })
  const queue = await findMarathonLeader(ctx).then(({ marathon }) => fetchLaunchQueue(marathon))
  const explain = ([id, wait]: readonly [string, Wait]): string =>
    `${explainWait(id, wait, view, queue)}, after ${formatDuration(getLimitSeconds(wait))}`

  const accepted = (run.plan as DcosPlan | undefined)?.accepted ?? []
  const fatal = overdue.filter(
    ([id]) => !isAccepted(accepted, getAppOutageRisk(id)) && view.missing.some(task => task.service === id),
  )
  if (fatal.length > 0) {
    const needsRoom = fatal.some(([id]) => queue.some(entry => entry.appId === id && entry.waits === 'for-offers'))
    const advice = needsRoom ? 'Make room on other agents' : 'Repair the app'
    const suggestion = suggest`${node} takes tasks again. ${advice}:  dcosctl status`
    throw Object.assign(new OperationError(formatShortList(fatal.map(explain), '; ')), { suggestion })
  }

  for (const entry of overdue) {
    move.log(explain(entry), 'warning')
    move.givenUp.add(entry[0])
    waits.delete(entry[0])
  }
}

function explainWait(id: string, wait: Wait, view: LedgerView, queue: readonly LaunchQueueEntry[]): string {
  const app = findApp(view, id)
  if (app && isStillEnding(app, wait)) return `the old task of ${id} is still ending`

  const entry = queue.find(({ appId }) => appId === id)
  if (entry?.waits === 'after-failures') return `the replacement in ${id} fails`
  const reasons = listDeclineReasons({ queue }, id)
  if (entry) return `the replacement in ${id} finds no place${reasons.length > 0 ? ` (${reasons.join(', ')})` : ''}`
  return `the replacement in ${id} does not get ${app?.startingCount ? 'ready' : 'healthy'}`
}

function describeMove({ node, movedCounts }: Move): string {
  const moved = [...movedCounts].map(([id, count]) => `${count} of ${id}`)
  return `${node} is deactivated; ${moved.length > 0 ? `moved ${formatShortList(moved)}` : 'nothing had to move'}`
}

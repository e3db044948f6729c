// Keeps a run's ledger of what must run up to date, for all gates about tasks and apps.

import { suggest } from '../../base/text/suggestion.ts'
import { oncePerContext } from '../../cluster/context/cache.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getLedgerSettings } from '../../cluster/discovery/marathon/ledger-settings.ts'
import { type ClusterSnapshot, fetchTaskSnapshot } from '../../cluster/discovery/marathon/task-snapshot.ts'
import { fetchAgents, getAgentName } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { isAfterLastStep } from '../../cluster/discovery/request-cache.ts'
import { noRun } from '../../cluster/gates/checker.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import { addDisplacedCounts } from '../../operations/capacity/displaced.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { isAgentDeactivated } from '../../plan/facts/agent-status.ts'
import type { PlannedApp } from '../../plan/facts/app-crashes.ts'
import { followServices, type RecordRules } from '../../plan/facts/service-records.ts'
import { followTasks, type LedgerRules, type MissingTask } from '../../plan/facts/task-ledger.ts'
import { copyMemory, listMemoryChanges, type RunMemory, type WatchedTask } from '../../plan/memory.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import type { NodeName } from '../../plan/types.ts'
import { getRolloutProgress, hasLastStepFinished, type RolloutProgress } from './progress.ts'

interface Followed extends ReturnType<typeof followTasks> {
  readonly snapshot: ClusterSnapshot
  /** By `performance.now()`. */
  readonly askedAt: number
  readonly answeredAt: number
}

export interface LedgerView extends Followed {
  /** The agents that get no tasks. */
  readonly drainedNodes: ReadonlySet<NodeName>
  /** A task may be missing while the run works on its agent, or while that is drained, on hold or gone. A failed agent is no excuse. */
  isExcused(node: NodeName): boolean
}

interface Question {
  /** Picks the missing tasks that the gate waits for. */
  concerns(task: MissingTask, view: LedgerView): boolean
  /** The node whose steps it judges. Without one, it judges all steps. */
  readonly node?: NodeName | undefined
  /** The age up to which an answer that lanes share will do, if nothing is missing in it. With 0, none will. */
  readonly maxAgeMs?: number
  /** No step can have changed what it asks about. */
  readonly ignoresSteps?: boolean
  /** Whether this answer makes the caller wait. An old one then costs only time. */
  waitsFor?(view: LedgerView): boolean
  readonly ends?: LedgerRules['ends']
}

interface Tracker {
  latest?: Promise<Followed>
  saved?: Promise<Followed>
}

export const waitSuggestion = suggest`wait for the missing tasks, or repair them; or go on without them:  ${gateOverrideCommandTemplate}`

/** An answer that is younger than this is as good as a new one, which would take about as long. */
export const freshAnswerMs = 1000

/** The longer the list of tasks, the less often it is fetched for those who only wait. */
const getWaitingAgeMs = ({ tasks }: ClusterSnapshot): number => Math.min(tasks.length * 100, 30_000)

const getTrackers = oncePerContext(() => new Map<object, Tracker>())

/** Returns the ledger, with only those `missing` tasks that concern the question. */
export async function readLedger(ctx: ClusterContext, run: GateRunInfo, question: Question): Promise<LedgerView> {
  const { concerns, maxAgeMs = 0, waitsFor, ends } = question
  const tracker = getTrackers(ctx).getOrInsertComputed(run.memory ?? noRun, (): Tracker => ({}))
  const progress = getRolloutProgress(run)
  const { agents } = await fetchAgents(ctx)
  const listNodes = (listed: typeof agents) => new Set(listed.map(agent => getAgentName(ctx, agent)))
  const drainedNodes = listNodes(agents.filter(isAgentDeactivated))
  const isExcused = (node: NodeName): boolean =>
    progress.workingNodes.has(node) || drainedNodes.has(node) || run.held.has(node) || run.dropped.has(node)
  const isConnected = (node: NodeName) =>
    agents.some(agent => agent.state !== 'not active' && getAgentName(ctx, agent) === node)
  const toView = (followed: Followed): LedgerView => {
    const view = { ...followed, drainedNodes, isExcused }
    const isBack = ({ name, node }: MissingTask) => followed.snapshot.cutOff.has(name) && isConnected(node)
    const isOpen = (task: MissingTask) => !run.accepted?.has(task.difference) && concerns(task, view) && !isBack(task)
    return { ...view, missing: followed.missing.filter(isOpen) }
  }

  const shared = maxAgeMs > 0 ? await tracker.latest?.catch(() => undefined) : undefined
  const willDo = (view: LedgerView): boolean => {
    const ageMs = performance.now() - view.answeredAt
    if (view.missing.length === 0 && question.ignoresSteps) return ageMs < maxAgeMs
    if (!isAfterLastStep(ctx, view.askedAt, question.node)) return false
    if (waitsFor?.(view) && ageMs < getWaitingAgeMs(view.snapshot)) return true
    return ageMs < (view.missing.length > 0 ? freshAnswerMs : maxAgeMs)
  }
  const sharedView = shared && toView(shared)
  const reused = sharedView && willDo(sharedView) ? sharedView : undefined
  if (reused && !ends) return reused

  const askedAt = reused?.askedAt ?? performance.now()
  const pendingSnapshot = reused ? Promise.resolve(reused.snapshot) : fetchSnapshot(ctx, run, progress)
  tracker.latest = pendingSnapshot.then(snapshot => {
    const answeredAt = reused?.answeredAt ?? performance.now()
    // Each snapshot is followed from the ledger that the one before has left, and never after a newer one.
    tracker.saved = Promise.resolve(tracker.saved?.catch(() => undefined)).then(async last => {
      const newest = last && last.askedAt > askedAt ? last : { snapshot, askedAt, answeredAt }
      const memory = run.memory ?? copyMemory()
      const now = getRolloutProgress(run)
      const before = memory.versions.size > 0 ? memory : beginLedger(memory, run, now, newest.snapshot)
      const openNodes = listOpenNodes(now)
      const followed = followTasks(before, newest.snapshot, {
        ...getLedgerSettings(ctx.file),
        isAccepted: name => run.accepted?.has(name) ?? false,
        isTouched: node => now.touchedNodes.has(node),
        isOpen: node => openNodes.has(node),
        isExcused,
        ...(ends && { ends }),
      })
      const services = followServices(before, { ...newest.snapshot, ...followed }, getRecordRules(run, now))
      const ledger = { ...followed.ledger, services, unready: listUnready(newest.snapshot) }
      const changes = listMemoryChanges(memory, ledger)
      if (Object.keys(changes).length > 0) await run.remember?.(changes)
      return { ...newest, ...followed, ledger }
    })
    return tracker.saved
  })
  return toView(await tracker.latest)
}

const listPlannedApps = ({ plan }: GateRunInfo) => (plan as DcosPlan | undefined)?.watched?.apps ?? []

/** Returns by app whether its readiness checks can be asked, as far as the plan or the run has found that out. */
export function listAskableApps(run: GateRunInfo): ReadonlyMap<string, boolean> {
  const askable = new Map(run.memory?.askable)
  for (const { id, isAskable } of listPlannedApps(run)) if (isAskable !== undefined) askable.set(id, isAskable)
  return askable
}

const listUnready = ({ doubts }: ClusterSnapshot): RunMemory['unready'] =>
  new Map([...doubts].filter(([, doubt]) => doubt === 'not-ready').map(([name]) => [name, true]))

const listOpenNodes = ({ nodesOut, touchedNodes }: RolloutProgress): ReadonlySet<NodeName> =>
  new Set(nodesOut.filter(node => touchedNodes.has(node)))

async function fetchSnapshot(
  ctx: ClusterContext,
  run: GateRunInfo,
  progress: RolloutProgress,
): Promise<ClusterSnapshot> {
  const openNodes = listOpenNodes(progress)
  const askableApps = listAskableApps(run)
  const knowledge = run.memory && { memory: run.memory, openNodes, touchedNodes: progress.touchedNodes, askableApps }
  const snapshot = await fetchTaskSnapshot(ctx, knowledge)
  // What the run has taken from the agents that it works on, the ledger counts.
  const earlierDrained = snapshot.drainedNodes.difference(openNodes)
  return { ...snapshot, services: await addDisplacedCounts(ctx, snapshot.services, earlierDrained) }
}

function getRecordRules(run: GateRunInfo, { touchedNodes, nodesOut }: RolloutProgress): RecordRules {
  const plannedApps = listPlannedApps(run).map(({ id, stableVersion, unstable }): [string, PlannedApp] => {
    const isStable = stableVersion !== undefined
    return [
      id,
      { version: stableVersion ?? unstable?.version, isStable, hasCrashed: unstable?.hasCrashed ?? !isStable },
    ]
  })
  return {
    isFirstLook: !run.memory?.versions.size,
    plannedApps: new Map(plannedApps),
    getStage: node => (touchedNodes.has(node) ? (nodesOut.includes(node) ? 'working' : 'finished') : 'untouched'),
    isBack: node => hasLastStepFinished(run, node),
  }
}

/** Begins with what the plan has counted. Without a plan, nothing is excused. */
function beginLedger(memory: RunMemory, run: GateRunInfo, progress: RolloutProgress, now: ClusterSnapshot): RunMemory {
  const plan = run.plan as DcosPlan | undefined
  const apps: NonNullable<DcosPlan['watched']>['apps'] = plan
    ? (plan.watched?.apps ?? [])
    : [...now.instancesByApp].map(([id, instances]) => ({ id, instances, serving: instances }))
  const tasks = new Map(memory.tasks)
  const withVolume = new Set(
    now.tasks.flatMap(({ isApp, holds, service }) => (isApp && holds === 'volume' ? service : [])),
  )
  for (const { id: service, instances, serving, volumes = [] } of apps) {
    const hasVolume = volumes.length > 0 || withVolume.has(service)
    const task: WatchedTask = { service, isApp: true, node: '', ...(hasVolume && { holds: 'volume' }) }
    // Journaled overrides have these names. Marathon takes any number of instances, so they are bounded by those that have run.
    for (let lack = instances; lack > Math.max(0, instances - Math.min(serving, maxCountedTasks)); lack--)
      tasks.set(`app ${service} lacks ${lack}`, { ...task, node: volumes[instances - lack] ?? '' })
  }
  // If masters were upgraded before the ledger begins, Marathon's version may have changed with them.
  const mayHaveChanged = plan && getRunbookTraits(plan).installsDcosVersion && progress.hasOnlyTouchedMasters
  const versions = new Map(mayHaveChanged ? [['marathon', '']] : [])
  return { ...memory, tasks, apps: new Map(apps.map(({ id }) => [id, 'present'])), versions }
}

const maxCountedTasks = 100_000

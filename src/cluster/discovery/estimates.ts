// Estimates the time for one node: from earlier runs on this host, else from the time limits.
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { createTimeLeftEstimator } from '../../cli/progress/time-left.ts'
import { readJournal } from '../../engine/journal-file.ts'
import { getRunsFolder } from '../../engine/runs.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { listRollingParts } from '../../plan/estimate.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import type { NodeName, PartId, Plan, RollingPart, RollingTimeEstimate } from '../../plan/types.ts'

/** Returns the plan with time estimates. `onlyChecked` lists the nodes whose work is already done. */
export async function addTimeEstimates(
  plan: DcosPlan,
  onlyChecked: ReadonlySet<NodeName> = new Set(),
  folder = getRunsFolder(process.env, plan.cluster.name),
): Promise<DcosPlan> {
  const timesByPart = await readMeasuredTimes(folder, plan)
  const estimates = listRollingParts(plan).map(
    (rollingPart): RollingTimeEstimate => ({
      of: rollingPart.id,
      nodes: rollingPart.lanes.filter(({ node }) => !onlyChecked.has(node)).length,
      ...(timesByPart.get(rollingPart.id) ?? { each: guessSecondsPerNode(rollingPart, plan) }),
    }),
  )
  return { ...plan, estimates }
}

/**
 * Guesses the time per node as a fraction of its longest gate timeout, which allows for the worst case. A restart is
 * faster than an upgrade: it downloads and unpacks nothing.
 */
function guessSecondsPerNode({ lanes: [firstLane] }: RollingPart, plan: DcosPlan): number {
  const limits = (firstLane?.parts ?? []).map(part => (part.kind === 'gate' ? part.patience.within : 0))
  const { installsDcosVersion, patchesHosts } = getRunbookTraits(plan)
  return Math.round(Math.max(0, ...limits) / (patchesHosts ? 1 : installsDcosVersion ? 3 : 8))
}

/** One maintenance takes seconds for a node and the next half an hour, so only the same steps compare. */
function describeWork(plan: Pick<Plan, 'stages'>, rolling: PartId): string {
  const parts = listRollingParts(plan).find(({ id }) => id === rolling)?.lanes[0]?.parts ?? []
  const actions = parts.flatMap(part => (part.kind === 'step' ? part.action : []))
  return JSON.stringify(actions, ['do', 'command', 'onlyIfNeeded'])
}

type Measured = Pick<RollingTimeEstimate, 'each' | 'run'>

/**
 * Returns the time per node from the newest run of the same kind that finished such a node. Unreadable journals are
 * skipped.
 */
async function readMeasuredTimes(folder: string, plan: DcosPlan): Promise<ReadonlyMap<PartId, Measured>> {
  const timesByPart = new Map<PartId, Measured>()
  const rollings = listRollingParts(plan)
  for (const run of (await readdir(folder).catch(() => [])).toSorted().toReversed()) {
    if (timesByPart.size === rollings.length) break
    const records = await readJournal(join(folder, run)).catch(() => [])
    const firstEvent = records[0]?.event
    if (firstEvent?.event !== 'run-started') continue
    if (firstEvent.plan.runbook !== plan.runbook || firstEvent.plan.cluster.id !== plan.cluster.id) continue
    const times = createTimeLeftEstimator()
    for (const { at, event } of records) times.handleEvent({ ...event, at })
    for (const { id } of rollings) {
      if (getRunbookTraits(plan).patchesHosts && describeWork(firstEvent.plan, id) !== describeWork(plan, id)) continue
      const each = times.measured(id)
      if (each !== undefined && !timesByPart.has(id)) timesByPart.set(id, { each: Math.max(0, Math.round(each)), run })
    }
  }
  return timesByPart
}

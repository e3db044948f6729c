// Estimates the time for one node: from earlier runs on this host, else from the time limits.
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { listDisplayedEvents } from '../../engine/journal.ts'
import { readJournal } from '../../engine/journal-file.ts'
import { getRunsFolder } from '../../engine/runs.ts'
import { createTimeLeftEstimator } from '../../engine/time-left.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { listRollingParts } from '../../plan/estimate.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import {
  listLaneSteps,
  type NodeName,
  type PartId,
  type Plan,
  type RollingPart,
  type RollingTimeEstimate,
} from '../../plan/types.ts'

/** Returns the plan with time estimates. `finishedNodes` lists the nodes whose work is already done. */
export async function addTimeEstimates(
  plan: DcosPlan,
  finishedNodes: ReadonlySet<NodeName> = new Set(),
  runsFolder = getRunsFolder(process.env, plan.cluster.name),
): Promise<DcosPlan> {
  const measuredTimeByPartId = await readMeasuredTimes(runsFolder, plan)
  const estimates = listRollingParts(plan).map(
    (rollingPart): RollingTimeEstimate => ({
      of: rollingPart.id,
      nodes: rollingPart.lanes.filter(({ node }) => !finishedNodes.has(node)).length,
      ...(measuredTimeByPartId.get(rollingPart.id) ?? { each: guessSecondsPerNode(rollingPart, plan) }),
    }),
  )
  return { ...plan, estimates }
}

/**
 * Guesses the time per node as a fraction of its longest gate timeout, which allows for the worst case. A restart is
 * faster than an upgrade: it downloads and unpacks nothing.
 */
function guessSecondsPerNode({ lanes: [firstLane] }: RollingPart, plan: DcosPlan): number {
  const gateLimitsSeconds = (firstLane?.parts ?? []).map(part => (part.kind === 'gate' ? part.patience.within : 0))
  const { installsDcosVersion, patchesHosts } = getRunbookTraits(plan)
  return Math.round(Math.max(0, ...gateLimitsSeconds) / (patchesHosts ? 1 : installsDcosVersion ? 3 : 8))
}

/** One maintenance takes seconds for a node and the next half an hour, so only the same steps compare. */
function describeWork(plan: Pick<Plan, 'stages'>, rollingPartId: PartId): string {
  const laneParts = listRollingParts(plan).find(({ id }) => id === rollingPartId)?.lanes[0]?.parts ?? []
  const firstLaneActions = listLaneSteps({ parts: laneParts }).map(({ action }) => action)
  return JSON.stringify(firstLaneActions, ['type', 'command', 'onlyIfNeeded'])
}

type Measured = Pick<RollingTimeEstimate, 'each' | 'run'>

/**
 * Returns the time per node from the newest run of the same kind that finished such a node. Unreadable journals are
 * skipped.
 */
async function readMeasuredTimes(runsFolder: string, plan: DcosPlan): Promise<ReadonlyMap<PartId, Measured>> {
  const timesByPart = new Map<PartId, Measured>()
  const rollingParts = listRollingParts(plan)
  for (const run of (await readdir(runsFolder).catch(() => [])).toSorted().toReversed()) {
    if (timesByPart.size === rollingParts.length) break
    const journalRecords = await readJournal(join(runsFolder, run)).catch(() => [])
    const firstEvent = journalRecords[0]?.event
    if (firstEvent?.event !== 'run-started') continue
    if (firstEvent.plan.runbook !== plan.runbook || firstEvent.plan.cluster.id !== plan.cluster.id) continue
    const timeLeftEstimator = createTimeLeftEstimator()
    for (const event of listDisplayedEvents(journalRecords)) timeLeftEstimator.handleEvent(event)
    for (const { id } of rollingParts) {
      if (getRunbookTraits(plan).patchesHosts && describeWork(firstEvent.plan, id) !== describeWork(plan, id)) continue
      const each = timeLeftEstimator.getAverageSeconds(id)
      if (each !== undefined && !timesByPart.has(id)) timesByPart.set(id, { each: Math.max(0, Math.round(each)), run })
    }
  }
  return timesByPart
}

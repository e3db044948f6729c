// Asks the cluster what the end of its tasks would cost each service, for every plan that ends tasks on agents.

import { formatDuration } from '../../base/text/durations.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { hasReadinessCheck, tryReadinessChecks } from '../../cluster/discovery/marathon/readiness.ts'
import type { FirstLook } from '../../cluster/discovery/rollout-settings.ts'
import { type OutageQuestion, type Outages, planOutages } from '../../plan/facts/outages.ts'
import type { Service } from '../../plan/facts/services.ts'
import { type KeyNote, stopNote } from '../../plan/notes.ts'
import { riskNote } from '../../plan/risks.ts'
import { findDataLeftBehind, toLeaveDataRisk } from '../apps/left-data.ts'
import { addDisplacedCounts } from './displaced.ts'

export interface DiscoveredOutages extends Outages {
  /** What the run begins to watch. */
  readonly look: FirstLook
}

export async function discoverOutages(
  ctx: ClusterContext,
  look: FirstLook,
  question: OutageQuestion,
): Promise<DiscoveredOutages> {
  const services = await addDisplacedCounts(ctx, look.services, look.drainedNodes)
  const outages = planOutages({ ...look, services }, look.now, question)
  if (question.nodes.length === 0) return { ...outages, look }

  const [leftData, askableApps] = await Promise.all([
    findDataLeftBehind(ctx, outages.moved),
    // Also apps that don't run on the plan's agents, since a deployment may put them there.
    tryReadinessChecks(ctx, [...services.values()]),
  ])
  const leftDataNotes = [...leftData].map(([id, data]) => riskNote(toLeaveDataRisk(id, data)))
  return {
    ...outages,
    notes: [...leftDataNotes, ...outages.notes, ...noteUncheckedApps(outages.hitApps, askableApps)],
    tolerance: { ...outages.tolerance, ...(leftData.size > 0 && { leavesData: [...leftData.keys()] }) },
    look: { ...look, askableApps },
  }
}

/** Names the apps of which dcosctl can't see when a replacement serves. */
function noteUncheckedApps(apps: readonly Service[], askableApps: ReadonlyMap<string, boolean>): readonly KeyNote[] {
  const listNames = (group: readonly Service[]): string => group.map(({ name }) => name).join(', ')
  const unasked = apps.filter(({ name }) => !askableApps.get(name))
  const silent = unasked.filter(hasReadinessCheck)
  const unchecked = unasked.filter(({ readyAfterSeconds }) => readyAfterSeconds !== undefined)

  const notes: KeyNote[] = []
  if (silent.length > 0) {
    const text = `These apps count as having no readiness check, since a running instance does not answer "ready" to a master`
    notes.push(stopNote(`${text}: ${listNames(silent)}.`))
  }
  for (const [seconds = 0, group] of Map.groupBy(unchecked, ({ readyAfterSeconds }) => readyAfterSeconds)) {
    const text = `Without a check, a replacement counts once it has run for ${formatDuration(seconds)} (upgrade.readyAfter)`
    notes.push(stopNote(`${text}: ${listNames(group)}.`))
  }
  return notes
}

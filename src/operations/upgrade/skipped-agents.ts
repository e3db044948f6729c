// Names the agents that a rollout of all agents goes without, so that nobody takes them for done.

import { formatShortList } from '../../base/text/format.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { fetchAgents } from '../../cluster/discovery/mesos/mesos-leader.ts'
import {
  findUnreachableAgents,
  getLostAgentName,
  isDrainedAndOff,
} from '../../cluster/discovery/mesos/unreachable-agents.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { addReportNote, changeNote } from '../../plan/notes.ts'
import type { NodeName } from '../../plan/types.ts'

/**
 * No gate waits for an agent that was drained and switched off. The plan and the report name it.
 * @param offlineNames such agents that Mesos does not call unreachable yet
 */
export async function addSkippedAgentsNote(
  ctx: ClusterContext,
  plan: DcosPlan,
  offlineNames: readonly NodeName[] = [],
): Promise<DcosPlan> {
  const lostAgents = (await fetchAgents(ctx)).unreachable > 0 ? await findUnreachableAgents(ctx) : []
  const skippedNames = [...offlineNames, ...lostAgents.filter(isDrainedAndOff).map(getLostAgentName)]
  if (skippedNames.length === 0) return plan
  const skippedNote = `Skipped, because out of service and unreachable: ${formatShortList(skippedNames)}.`
  return addReportNote(plan, changeNote(skippedNote))
}

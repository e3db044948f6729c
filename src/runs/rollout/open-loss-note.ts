// Warns in the plan of a rollout that the cluster has lost data.

import { findOpenLoss } from '../../backup/read/open-losses.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { addNotes, uncomparedLossNote } from '../../plan/notes.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'

export async function addOpenLossNote(ctx: ClusterContext, plan: DcosPlan): Promise<DcosPlan> {
  const { hasRolloutGates, restartsMembers } = getRunbookTraits(plan)
  const loss = hasRolloutGates || restartsMembers ? await findOpenLoss(ctx) : undefined
  if (loss === undefined) return plan

  const text =
    loss === 'unknown'
      ? "dcosctl can't read the backups, so it can't tell whether data was lost lately."
      : `${loss.message}. What still runs may have the only copy, so first see what \`dcosctl check\` advises.`
  return addNotes(plan, [uncomparedLossNote(text)])
}

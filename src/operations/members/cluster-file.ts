// Lets the cluster file follow a run that adds, removes or moves members.

import { errorMessage, refusedError } from '../../base/errors.ts'
import { openForRewrite } from '../../base/files/rewrite.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { applyMemberEdit, editMemberInText, parseMembers } from '../../cluster/config/edit-members.ts'
import { getClusterFilePath } from '../../cluster/config/load.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { addNotes, changeNote } from '../../plan/notes.ts'
import { listActions } from '../../plan/types.ts'

const listFileEdits = (plan: DcosPlan): readonly ActionOf<'edit-cluster-file'>[] =>
  listActions(plan).filter(action => action.type === 'edit-cluster-file')

/** Makes the members whose entries the plan changes reachable, however far it has come. */
export function addChangingMembers(ctx: ClusterContext, plan: DcosPlan): void {
  const { members = [] } = ctx.file
  for (const { node, edit } of listFileEdits(plan)) {
    const editedMember = edit?.donor ? applyMemberEdit(members, node, edit) : members.find(({ name }) => name === node)
    if (editedMember) ctx.setChangingMember?.(editedMember)
  }
}

/**
 * Tries the plan's edits of the cluster file without saving them, and returns the plan with a note on them.
 * @throws DcosctlError REFUSED
 */
export async function prepareClusterFileEdits(ctx: ClusterContext, plan: DcosPlan): Promise<DcosPlan> {
  const editActions = listFileEdits(plan)
  if (editActions.length === 0) return plan
  const clusterFilePath = getClusterFilePath(ctx.file) ?? ''
  try {
    const { text } = await openForRewrite(clusterFilePath)
    editActions.reduce((editedText, { node, edit }) => editMemberInText(editedText, node, edit), text)
  } catch (error) {
    throw refusedError(
      `The cluster file must follow this change, and ${clusterFilePath} can't be edited: ${errorMessage(error)}.`,
      suggest`work with a copy that can, and put it in place afterwards:  --config FILE`,
    )
  }
  addChangingMembers(ctx, plan)
  return addNotes(plan, [changeNote(`${clusterFilePath} follows. Renew any copy of it afterwards.`)])
}

export const editClusterFileHandler: ActionHandler<'edit-cluster-file'> = {
  /** It changes nothing if it is repeated. */
  probe: async () => 'absent',
  async perform({ node: memberName, edit }, ctx) {
    const clusterFilePath = getClusterFilePath(ctx.file) ?? ''
    const { text, save } = await openForRewrite(clusterFilePath)
    const newClusterFileText = editMemberInText(text, memberName, edit)
    if (newClusterFileText !== text) await save(newClusterFileText)
    const editedMember = parseMembers(newClusterFileText).find(({ name }) => name === memberName)
    if (editedMember) ctx.setChangingMember?.(editedMember)
    return `${clusterFilePath} ${editedMember ? 'has' : 'no longer has'} ${memberName}`
  },
}

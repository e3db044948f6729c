// Makes `backup remove` leave a record in the store, also for a backup that the store has lost.
import { removeBackupPlan } from '../../../runbooks/one-backup.ts'
import { because } from '../../base/errors.ts'
import { whoami } from '../../cli/whoami.ts'
import type { Does } from '../../cluster/context/does.ts'
import { plannedStore } from '../../cluster/context/planned-store.ts'
import type { World } from '../../cluster/context/world.ts'
import { recordRemoval, wasRemoved } from '../../store/removed.ts'
import { planRemove } from '../prune/plan-remove.ts'
import { findLostBackup } from './lost.ts'

/**
 * A digest that matches no manifest, so the step refuses to delete the backup if the store comes back in the meantime.
 */
const noDigest = '0'.repeat(64)

/**
 * Plans to remove a backup or, if the store has lost it, to stop reporting it as lost.
 * @throws the same errors as `planRemove`
 */
export async function planRemoveOrForget(world: World, backup: string, reason: string): ReturnType<typeof planRemove> {
  if ((await findLostBackup(world))?.backup !== backup) return planRemove(world, backup, reason)
  const { where: store } = await world.store()
  const { cluster } = world.file
  return {
    plan: removeBackupPlan({ store, cluster, backup, manifest: noDigest, by: whoami().user, reason }),
    preview: `${backup} is no longer in ${store}.\nIt will not be reported as lost any more.\n`,
    warning: '',
  }
}

export const recordingRemoval = (remove: Does<'remove-named-backup'>): Does<'remove-named-backup'> => ({
  async look(action, world, context) {
    const seen = await remove.look(action, world, context)
    if (seen !== 'in-place') return seen
    return (await wasRemoved(await plannedStore(world, action.store), world.file.cluster.name, action.backup))
      ? 'in-place'
      : 'absent'
  },

  async perform(action, world, context) {
    const result = await remove.perform(action, world, context)
    // Ignore a failure to write the record: credentials that may only delete must still work.
    await recordRemoval(await plannedStore(world, action.store), world.file.cluster.name, action.backup).catch(error =>
      context.say(`the removal is not recorded, so a host may miss the backup: ${because(error)}`),
    )
    return result
  },
})

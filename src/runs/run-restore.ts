// Runs `dcosctl restore`, from a backup or from a saved plan.

import { sayEarlierStates } from '../backup/diff/earlier-states.ts'
import { locateBackup } from '../backup/read/locate-backup.ts'
import { because, DcosctlError } from '../base/errors.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import { mainStore } from '../cluster/config/schema.ts'
import type { ConfigFlag } from '../cluster/context/open-store.ts'
import { inStore, storeNames, withStoreTimeLimit } from '../cluster/context/stores.ts'
import type { World } from '../cluster/context/world.ts'
import { isOutage } from '../cluster/discovery/outage.ts'
import { refuseWhileLocked } from '../cluster/lock/session.ts'
import { withWorld } from '../cluster/open.ts'
import { parseOnly } from '../operations/restore/options.ts'
import { planRestore, type RestoreFlags } from '../operations/restore/plan-restore.ts'
import { daysKeptAfterRestore, recordRestore } from '../store/restored.ts'
import { releasingLeftovers } from './own-leftovers.ts'
import { type PlanRunFlags, showOrRun } from './plan-and-run.ts'
import { planAgain, readSavedPlan } from './saved-plan.ts'

/** `given` holds the names of the flags that the user typed. */
export async function runRestore(
  command: BaseCommand,
  source: string | undefined,
  flags: RestoreFlags & PlanRunFlags & ConfigFlag,
  given: readonly string[],
): ReturnType<typeof showOrRun> {
  const saved = source?.endsWith('.json') && (await readSavedPlan(source, 'restore', given))
  return withWorld(flags, async world => {
    const found = saved || source === undefined ? undefined : await locateBackup(world, source, flags.store)
    const [named, asked] = [found?.backup, { ...flags, store: found?.store ?? flags.store }]
    const hint = () =>
      saved || command.jsonEnabled() ? undefined : tellEarlierStates(world, named, asked, command.tell)
    const plan = await (saved ? planAgain(world, saved) : planRestore(world, named, asked)).catch(async error => {
      if (error instanceof DcosctlError && error.code === 'REFUSED' && !isOutage(error)) await hint()
      throw error
    })
    if (!flags.plan) await releasingLeftovers(world, () => refuseWhileLocked(world))
    const hasWork = plan.stages.some(({ parts }) => parts.some(({ kind }) => kind !== 'gate'))
    if (!hasWork) await hint()
    const from = plan.madeFrom
    if (!hasWork || from?.command !== 'restore' || from.backup === null) return showOrRun(command, world, plan, flags)

    const { backup, only, store } = from
    const note = `The store gets a record of this restore, so that prune keeps the backup for ${daysKeptAfterRestore} days.`
    // Failing to write the record is only a warning, because a restore must work with read-only credentials.
    const recordIn = async (name: string) =>
      recordRestore(await inStore(world, name).store(), plan.cluster.name, backup, only)
    const record = async () => {
      await recordIn(store ?? mainStore).catch(error =>
        command.tell(`Warning: prune may delete ${backup}, since its record can't be written: ${because(error)}`),
      )
      // Ignore failures in the other stores, which are often the reason for using this one. `backup copy` adds the
      // record to them later.
      const others = storeNames(world).filter(name => name !== (store ?? mainStore))
      await Promise.allSettled(others.map(name => withStoreTimeLimit(recordIn(name), otherStoresTimeoutMs)))
    }
    return showOrRun(command, world, { ...plan, notes: [...plan.notes, note] }, flags, record)
  })
}

const otherStoresTimeoutMs = 5000

/** Prints a hint about earlier states when the chosen backup has nothing to restore. */
async function tellEarlierStates(
  world: World,
  backup: string | undefined,
  flags: RestoreFlags,
  tell: (text: string) => void,
): Promise<void> {
  const only = flags.only === undefined ? undefined : parseOnly(flags.only)
  if (backup === undefined || (only?.what !== 'path' && only?.what !== 'marathon')) return
  const text = await sayEarlierStates(inStore(world, flags.store), backup, only, flags.identity)
  if (text !== '') tell(`${text}\n`)
}

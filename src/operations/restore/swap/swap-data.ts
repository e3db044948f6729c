// Swaps the data on all masters or on none, in two phases: all are swapped and prepared, then all get their commit
// mark. Before the first mark, each master puts its old data back by itself; after it, only the new data is valid.

import { Failed } from '../../../base/errors.ts'
import type { Does } from '../../../cluster/context/does.ts'
import type { World } from '../../../cluster/context/world.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import type { NodeName } from '../../../plan/types.ts'
import { failuresOn, onEachMaster, runOnMaster, statesOf } from './masters.ts'
import { unitOn } from './places.ts'
import { markScript, prepareScript, swapScript } from './scripts.ts'
import { armTimer } from './stop-for-swap.ts'

/** Once one master has its commit mark, the others must get theirs. After this many failures the run pauses. */
const tries = 3

/** The longest time between preparing a master and its commit mark. Its restart timer fires later. */
const maxPreparedSeconds = 30

export const swapData: Does<'swap-data'> = {
  async look({ what, masters }, world, { run }) {
    const states = await statesOf(world, masters, what, run)
    return states.every(({ mark }) => mark) ? 'in-place' : 'absent'
  },

  async perform(action, world, context) {
    const { what, masters } = action
    for (let left = tries; ; left--) {
      const states = await statesOf(world, masters, what, context.run)
      const unmarked = masters.filter((_, at) => !states[at]?.mark)
      if (unmarked.length === 0) return `the new data is in place on ${masters.join(', ')}`
      try {
        await ready(action, unmarked, world, context)
      } catch (error) {
        if (unmarked.length === masters.length || left === 1) throw error
        continue
      }
      context.signal.throwIfAborted() // This is the last chance to abort before committing.
      const failed = await failuresOn(unmarked, node =>
        runOnMaster(world, node, what, context, markScript, String(preparedFor(action))),
      )
      if (failed.length > 0 && left === 1) throw new Failed(failed.join('; '))
    }
  },
}

const preparedFor = ({ backAfter }: ActionOf<'swap-data'>): number =>
  Math.min(maxPreparedSeconds, Math.floor(backAfter / 2))

async function ready(
  { what, backAfter }: ActionOf<'swap-data'>,
  masters: readonly NodeName[],
  world: World,
  context: StepContext,
): Promise<void> {
  await onEachMaster(masters, async node => {
    const [state] = await statesOf(world, [node], what, context.run)
    const epoch = /epoch=(\d+)/.exec(state?.laid ?? '')?.[1] ?? 'none'
    await runOnMaster(world, node, what, context, swapScript, epoch)
  })
  context.say(`switched on ${masters.join(', ')}`)
  await onEachMaster(masters, node => armTimer(world, node, unitOn(world, what, node), context, backAfter))
  await onEachMaster(masters, node => runOnMaster(world, node, what, context, prepareScript))
}

// Starts services after a swap, all with the new data or all with the old.

import { because, Failed } from '../../../base/errors.ts'
import { disarmRestartTimer } from '../../../clients/ssh/restart-timer.ts'
import type { Does } from '../../../cluster/context/does.ts'
import type { World } from '../../../cluster/context/world.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import type { NodeName } from '../../../plan/types.ts'
import { onEachMaster, runOnMaster, settledStateOf, statesOf } from './masters.ts'
import { startedWith, unitOn } from './places.ts'
import { finishScript } from './scripts.ts'
import { timerName } from './stop-for-swap.ts'

export const startAfterSwap: Does<'start-after-swap'> = {
  async look({ what, masters }, world, { run }) {
    const states = await statesOf(world, masters, what, run)
    const settled = states.every(({ active, guard }) => active && !guard)
    return settled && new Set(states.map(({ mark }) => mark)).size === 1 ? 'in-place' : 'absent'
  },

  async perform(action, world, context) {
    const { what, masters } = action
    const data = await decide(action, world, context)
    await onEachMaster(masters, async node => {
      await runOnMaster(world, node, what, context, finishScript, data)
      await disarmRestartTimer(await world.hosts.host(node), timerName(unitOn(world, what, node), context.run))
    })
    return startedWith(unitOn(world, what, ...masters), masters, data)
  },
}

/**
 * Chooses the new data if any master has its commit mark.
 * @throws Error if a master that may have a mark doesn't answer, and no other has one. Timers then start ZooKeeper
 * anyway; prepared Mesos masters wait.
 */
async function decide(
  { what, masters }: ActionOf<'start-after-swap'>,
  world: World,
  context: StepContext,
): Promise<'new' | 'old'> {
  const { mustEndFirst = [] } = context
  const asked = await Promise.allSettled(masters.map(node => settledStateOf(world, node, what, context)))
  const states = asked.flatMap(one => (one.status === 'fulfilled' ? [one.value] : []))
  if (states.some(({ mark }) => mark)) return 'new'
  const silent = asked.flatMap((one, at) => (one.status === 'rejected' ? [says(masters[at] ?? '', one.reason)] : []))
  // If the swap has begun, two steps are open: it and this one. Without a swap, no master has a mark.
  const swapBegun = mustEndFirst.length > 1
  // Marks are only written once every master is ready, so one that isn't proves that there are none.
  if (silent.length === 0 || !swapBegun || states.some(({ ready }) => !ready)) return 'old'
  throw new Failed(
    `it is not known which data is the right one: ${silent.join('; ')}, and no other master has the mark`,
  )
}

const says = (node: NodeName, reason: unknown): string => `${node} can't be reached (${because(reason)})`

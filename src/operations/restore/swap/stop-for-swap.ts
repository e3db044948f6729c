// Stops the services whose data will be replaced, after arming timers that start them again.

import { armRestartTimer } from '../../../clients/ssh/restart-timer.ts'
import type { Does } from '../../../cluster/context/does.ts'
import type { World } from '../../../cluster/context/world.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { NodeName } from '../../../plan/types.ts'
import { layAgain } from './lay-again.ts'
import { onEachMaster, runOnMaster, statesOf } from './masters.ts'
import { unitOn } from './places.ts'
import { stopScript } from './scripts.ts'

export const stopForSwap: Does<'stop-for-swap'> = {
  /** Once every master has its commit mark, there is nothing left to stop. */
  async look({ what, masters }, world, { run }) {
    const states = await statesOf(world, masters, what, run)
    return states.every(({ mark }) => mark) ? 'in-place' : 'absent'
  },

  async perform({ what, masters, backAfter }, world, context) {
    const unit = unitOn(world, what, ...masters)
    await layAgain(world, context)
    await onEachMaster(masters, node => armTimer(world, node, unitOn(world, what, node), context, backAfter))
    context.say(`stopping ${unit} on ${masters.join(', ')}`)
    await onEachMaster(masters, node => runOnMaster(world, node, what, context, stopScript))
    return `${unit} is stopped on ${masters.join(', ')}`
  },
}

/** There is one timer per node and run, whichever step arms it. */
export const timerName = (unit: string, run: string) => ({ run, part: `start-${unit}` })

/** Starts or resets the timer that starts the unit again. The unit checks its own data before it starts. */
export async function armTimer(
  world: World,
  node: NodeName,
  unit: string,
  { run }: Pick<StepContext, 'run'>,
  seconds: number,
): Promise<void> {
  await armRestartTimer(await world.hosts.host(node), {
    ...timerName(unit, run),
    script: `systemctl start ${unit}`,
    seconds,
  })
}

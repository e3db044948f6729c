// Stops the services whose data will be replaced, after trying their start and arming timers for it.

import { withVariables } from '../../../base/shell/script.ts'
import { armRestartTimer } from '../../../clients/ssh/restart-timer.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { NodeName } from '../../../plan/types.ts'
import { readSwapStates, runOnEachMaster, runSwapScript } from './masters.ts'
import { restageIncompleteData } from './restage-data.ts'
import { stopServiceForSwapScript, tryStartScript } from './scripts.ts'
import { getSwappedServiceUnitName } from './swap-targets.ts'

export const stopForSwapHandler: ActionHandler<'stop-for-swap'> = {
  /** Once every master has its commit mark, there is nothing left to stop. */
  async probe({ what: dataKind, masters }, ctx, { run: runName }) {
    const swapStates = await readSwapStates(ctx, masters, dataKind, runName)
    return swapStates.every(({ hasCommitMark }) => hasCommitMark) ? 'in-place' : 'absent'
  },

  async perform({ what, masters, backAfter }, ctx, stepContext) {
    const unitNamesText = getSwappedServiceUnitName(ctx, what, ...masters)
    await restageIncompleteData(ctx, stepContext)
    await runOnEachMaster(masters, node => runSwapScript(ctx, node, what, stepContext, tryStartScript))
    await runOnEachMaster(masters, node =>
      armSwapRestartTimer(ctx, node, getSwappedServiceUnitName(ctx, what, node), stepContext, backAfter),
    )
    stepContext.log(`stopping ${unitNamesText} on ${masters.join(', ')}`)
    await runOnEachMaster(masters, node => runSwapScript(ctx, node, what, stepContext, stopServiceForSwapScript))
    return `${unitNamesText} is stopped on ${masters.join(', ')}`
  },
}

/**
 * Returns the name of the timer that starts the unit again. There is one timer per node and run, whichever step arms
 * it.
 */
export const getSwapRestartTimerName = (unit: string, runId: string) => ({ run: runId, part: `start-${unit}` })

/** Starts or resets the timer that starts the unit again. The unit checks its own data before it starts. */
export async function armSwapRestartTimer(
  ctx: ClusterContext,
  node: NodeName,
  serviceUnitName: string,
  { run }: Pick<StepContext, 'run'>,
  delaySeconds: number,
): Promise<void> {
  await armRestartTimer(await ctx.hosts.host(node), {
    ...getSwapRestartTimerName(serviceUnitName, run),
    script: withVariables('systemctl start "$unit"', { unit: serviceUnitName }),
    delaySeconds,
  })
}

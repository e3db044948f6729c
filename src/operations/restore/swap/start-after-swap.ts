// Starts services after a swap, all with the new data or all with the old.

import { errorMessage, OperationError } from '../../../base/errors.ts'
import { disarmRestartTimer } from '../../../clients/ssh/restart-timer.ts'
import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import type { StepContext, StepResult } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import type { NodeName } from '../../../plan/types.ts'
import { fenceAndReadSwapState, readSwapStates, runOnEachMaster, runSwapScript } from './masters.ts'
import { startServiceAfterSwapScript } from './scripts.ts'
import { getSwapRestartTimerName } from './stop-for-swap.ts'
import { getDefaultSwappedServiceAndFolders, getSwappedServiceUnitName } from './swap-targets.ts'

export const startAfterSwapHandler: ActionHandler<'start-after-swap', StepResult> = {
  async probe({ what: dataKind, masters }, ctx, { run }) {
    const swapStates = await readSwapStates(ctx, masters, dataKind, run)
    const isSettled = swapStates.every(({ isServiceActive, hasGuardUnit }) => isServiceActive && !hasGuardUnit)
    return isSettled && new Set(swapStates.map(({ hasCommitMark }) => hasCommitMark)).size === 1 ? 'in-place' : 'absent'
  },

  async perform(action, ctx, stepContext) {
    const { what, masters } = action
    const newOrOld = await chooseData(action, ctx, stepContext)
    const mayLackQuorum = getDefaultSwappedServiceAndFolders(what).startsOnlyWithQuorum ? 'yes' : ''
    await runOnEachMaster(masters, async node => {
      await runSwapScript(ctx, node, what, stepContext, startServiceAfterSwapScript, { want: newOrOld, mayLackQuorum })
      await disarmRestartTimer(
        await ctx.hosts.host(node),
        getSwapRestartTimerName(getSwappedServiceUnitName(ctx, what, node), stepContext.run),
      )
    })
    const unit = getSwappedServiceUnitName(ctx, what, ...masters)
    return { evidence: `${unit} runs on ${masters.join(', ')}, with the ${newOrOld} data`, outcome: newOrOld }
  },
}

/**
 * Chooses the new data if any master has its commit mark.
 * @throws Error if a master that may have a mark doesn't answer, and no other has one. Timers then start ZooKeeper
 * anyway; prepared Mesos masters wait.
 */
async function chooseData(
  { what, masters }: ActionOf<'start-after-swap'>,
  ctx: ClusterContext,
  stepContext: StepContext,
): Promise<'new' | 'old'> {
  const { stepsToAwait = [] } = stepContext
  const stateReads = await Promise.allSettled(masters.map(node => fenceAndReadSwapState(ctx, node, what, stepContext)))
  const swapStates = stateReads.flatMap(settled => (settled.status === 'fulfilled' ? [settled.value] : []))
  if (swapStates.some(({ hasCommitMark }) => hasCommitMark)) return 'new'
  const failureMessages = stateReads.flatMap((settledRead, masterIndex) =>
    settledRead.status === 'rejected' ? [formatUnreachable(masters[masterIndex] ?? '', settledRead.reason)] : [],
  )
  // If the swap has begun, two steps are unfinished: the swap step and this start step. Without a swap, no master has a
  // commit mark.
  const hasSwapBegun = stepsToAwait.length > 1
  // Commit marks are only written once every master is ready, so a master that isn't ready proves that there are none.
  if (failureMessages.length === 0 || !hasSwapBegun || swapStates.some(({ isPrepared }) => !isPrepared)) return 'old'
  throw new OperationError(
    `it is not known which data is the right one: ${failureMessages.join('; ')}, and no other master has the mark`,
  )
}

const formatUnreachable = (node: NodeName, error: unknown): string =>
  `${node} can't be reached (${errorMessage(error)})`

// Starts the nodes of DC/OS that a run has taken down, before that run is abandoned.

import { errorMessage } from '../base/errors.ts'
import type { ActionableProblem } from '../base/findings.ts'
import { mapParallel, maxParallelNodes } from '../base/parallel.ts'
import { suggest } from '../base/text/suggestion.ts'
import { findRunningStep } from '../clients/ssh/node-step.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { fetchNodeStatus } from '../cluster/discovery/nodes/node.ts'
import { isConnectionFailure } from '../cluster/discovery/outage.ts'
import type { LockHandle } from '../engine/ports.ts'
import type { RunState } from '../engine/state.ts'
import { startStoppedServices } from '../operations/upgrade/upgrade-node.ts'
import { actionSchema } from '../plan/actions.ts'
import { keepItemsSupportedByCluster } from '../plan/facts/cluster-kind.ts'
import { getRunbookTraits } from '../plan/runbooks.ts'
import { listSteps, type NodeName } from '../plan/types.ts'

export interface StoppedNode extends ActionableProblem {
  readonly node: NodeName
  readonly state: 'started' | 'down' | 'unknown'
}

/** Never throws for a node. Without the lock it starts nothing, since another run may be at work. */
export async function startNodesOfRun(ctx: ClusterContext, run: RunState, lock?: LockHandle): Promise<StoppedNode[]> {
  if (getRunbookTraits(run.plan).holdsServices) return []
  const takenDown = [...new Set(listNodesTakenDown(run))].map(node => ({ node, needs: 'dcos' as const }))
  const nodes = keepItemsSupportedByCluster(ctx.file, takenDown)
  return (await mapParallel(nodes, maxParallelNodes, ({ node }) => startIfStopped(ctx, node, lock))).flat()
}

const listNodesTakenDown = ({ plan, steps, rollings, dropped }: RunState): readonly NodeName[] =>
  listSteps(plan)
    .flatMap(({ id, action: storedAction }) => {
      const step = steps.get(id)
      const action = step?.is !== 'not-started' && actionSchema.safeParse(storedAction).data
      if (!step || !action) return []
      // It had the new version before the run reached it.
      if (action.type === 'upgrade-node') return step.is === 'finished' && step.found === 'in-place' ? [] : action.node
      // Until then, it has the installation that was to be replaced. The report says so.
      if (action.type === 'install-node') return step.is === 'finished' ? action.node : []
      if (action.type === 'restart-node') return action.service ? [] : action.node
      return action.type === 'run-command' || action.type === 'reboot-node' ? action.node : []
    })
    .filter(
      node => !dropped.has(node) && ![...rollings.values()].some(({ lanes }) => lanes.get(node)?.is === 'finished'),
    )

async function startIfStopped(ctx: ClusterContext, node: NodeName, lock?: LockHandle): Promise<StoppedNode | []> {
  const suggestion = suggest`see how the nodes are now:  dcosctl status`
  const down = (why: string): StoppedNode => ({ node, state: 'down', message: `${node} is down: ${why}`, suggestion })
  try {
    // In this order, since a step that ends in between may leave half an installation.
    const runningStep = await findRunningStep(await ctx.hosts.host(node))
    const { isStopped, isHeld, brokenSwap, version } = await fetchNodeStatus(ctx, node, 0)
    if (!isStopped) return []
    if (runningStep) return down('a step still runs there')
    if (isHeld) return down('a recovery keeps its services stopped')
    if (brokenSwap || version === undefined)
      return {
        ...down('DC/OS is half installed'),
        suggestion: suggest`install it again:  dcosctl node reinstall ${node}`,
      }
    const [lockCheck] = await Promise.allSettled([lock?.assertHeld()])
    if (!lock || lockCheck.status === 'rejected') return down('without the lock, dcosctl starts nothing')
    return await startStoppedServices(ctx, node).then(
      () => ({
        node,
        state: 'started',
        message: `Started the DC/OS services of ${node}, which were stopped`,
        suggestion,
      }),
      (error: unknown) => {
        if (isConnectionFailure(error)) throw error
        const retry = suggest`try again:  dcosctl node exec ${node} --sudo -- systemctl start --no-block dcos.target`
        return { ...down(`its services could not be started: ${errorMessage(error)}`), suggestion: retry }
      },
    )
  } catch (error) {
    return {
      node,
      state: 'unknown',
      message: `Can't tell whether ${node} is down, or still runs a step: ${errorMessage(error)}`,
      suggestion,
    }
  }
}

// Stands in for the shell that runs hooks, which knows no virtual time. A hook fails now and then.
import { OperationError } from '../../../src/base/errors.ts'
import { runHookHandler } from '../../../src/runs/rollout/hooks.ts'
import type { Simulation } from './simulation.ts'
import { sleep } from './virtual-time.ts'

export function installFakeHooks(simulation: Simulation): void {
  const { cluster, random, trace } = simulation
  const perform: typeof runHookHandler.perform = async ({ node, hook }, ctx, { signal }) => {
    await sleep(random.between(100, 60_000), undefined, { signal })
    if (simulation.hasFaults && random.chance(0.05)) {
      trace.note(node, 'hook fails')
      throw new OperationError('it has ended with exit 1')
    }
    trace.note(node, hook)
    const machine = cluster.at(ctx.nodes.get(node)?.address)
    if (machine) simulation.rollout.onHook(machine, hook)
    else trace.violate('hooks around each node', `${hook} gets no address for ${node}`)
    return 'the hook has ended with exit 0'
  }
  Object.assign(runHookHandler, { perform })
}

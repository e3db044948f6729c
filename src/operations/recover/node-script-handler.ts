// Builds the handler of an action that is one script on one node.
import { OperationError } from '../../base/errors.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import {
  describeScriptFailure,
  formatLastScriptOutput,
  probeNodeScriptState,
  runOrReattachNodeScript,
} from '../../cluster/context/node-script.ts'
import type { EngineActionHandler } from '../../engine/ports.ts'
import type { ActionData, NodeName } from '../../plan/types.ts'

/** The script must be safe to repeat. Its last line of output is the step's evidence. */
export const createNodeScriptHandler = <A extends ActionData & { readonly node: NodeName }>(
  buildScript: (action: A, ctx: ClusterContext, run: string) => string | Promise<string>,
): EngineActionHandler<A, ClusterContext> => ({
  async probe({ node }, ctx, stepContext) {
    const step = await probeNodeScriptState(ctx, node, stepContext)
    if (step.state === 'running') return 'under-way'
    if (step.state === 'unclear') return step
    return step.state === 'ended' && step.exit === 0 ? 'in-place' : 'absent'
  },

  async perform(action, ctx, stepContext) {
    const script = await buildScript(action, ctx, stepContext.run)
    const ended = await runOrReattachNodeScript(ctx, { node: action.node, script, says: 'script' }, stepContext)
    if (ended.state === 'ended' && ended.exit === 0) return ended.tail.at(-1) ?? 'done'
    throw new OperationError(`${describeScriptFailure('script', ended)}.${formatLastScriptOutput(ended)}`)
  },
})

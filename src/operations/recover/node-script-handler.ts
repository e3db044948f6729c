// Builds the handler of an action that is one script on one node.
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { probeNodeScript, runNodeScriptOrThrow } from '../../cluster/context/node-script.ts'
import type { EngineActionHandler } from '../../engine/ports.ts'
import type { ActionData, NodeName } from '../../plan/types.ts'

/** The script must be safe to repeat. Its last line of output is the step's evidence. */
export const createNodeScriptHandler = <A extends ActionData & { readonly node: NodeName }>(
  buildScript: (action: A, ctx: ClusterContext, run: string) => string | Promise<string>,
): EngineActionHandler<A, ClusterContext> => ({
  probe: probeNodeScript,

  async perform(action, ctx, stepContext) {
    const script = await buildScript(action, ctx, stepContext.run)
    const printed = await runNodeScriptOrThrow(ctx, { node: action.node, script, says: 'script' }, stepContext)
    return printed.at(-1) ?? 'done'
  },
})

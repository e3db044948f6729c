// Records the facts of nodes before a step takes their services down, so that a pause can say what has changed.
import type { ActionHandler } from '../cluster/context/action-handler.ts'
import { recordNodeFacts } from '../cluster/discovery/node-records.ts'
import type { Action, ActionOf } from '../plan/actions.ts'
import type { NodeName } from '../plan/types.ts'

export const withNodeFactsRecorded = <D extends Action['do']>(
  handler: ActionHandler<D>,
  listNodes: (action: ActionOf<D>) => readonly NodeName[],
): ActionHandler<D> => ({
  ...handler,
  async perform(action, ctx, stepContext) {
    if (ctx.stateFolder !== undefined) await Promise.all(listNodes(action).map(node => recordNodeFacts(ctx, node)))
    return handler.perform(action, ctx, stepContext)
  },
})

// The handler of each action, by name. A missing one is a compile error.

import { withRecordingOfWrittenBackup } from '../backup/copy/lost-backups.ts'
import { withRecordingOfBackupRemoval } from '../backup/copy/remove.ts'
import { getExportsById } from '../base/exports-by-id.ts'
import type { ActionHandler, ClusterContext } from '../cluster/context/cluster-context.ts'
import { recordNodeFacts } from '../cluster/discovery/nodes/node-records.ts'
import type { ActionHandlerMap, StepResult } from '../engine/ports.ts'
import { retryOnDeploymentLimit } from '../operations/apps/deploy/deployment-limit.ts'
import { type Action, getActionTraits } from '../plan/actions.ts'
import * as code from './action-files.ts'

type AnyHandler = ActionHandler<Action['type'], string | StepResult>

/** Records the facts of an action's nodes before it takes their services down. */
export const withNodeFactsRecorded = (handler: AnyHandler): AnyHandler => ({
  ...handler,
  async perform(action, ctx, stepContext) {
    const nodes = 'masters' in action ? action.masters : 'node' in action ? [action.node] : []
    if (ctx.stateFolder !== undefined) await Promise.all(nodes.map(node => recordNodeFacts(ctx, node)))
    return handler.perform(action, ctx, stepContext)
  },
})

const handlers = getExportsById(code, 'Handler')

export const actionHandlers: ActionHandlerMap<Action, ClusterContext> = {
  ...handlers,
  // These share their code, or get a part of it from a module above their own.
  'take-backup': withRecordingOfWrittenBackup(handlers['take-backup']),
  'put-app': retryOnDeploymentLimit(handlers['put-app']),
  'put-group': retryOnDeploymentLimit(handlers['put-group']),
  'remove-group': retryOnDeploymentLimit(handlers['remove-group']),
  'remove-app': retryOnDeploymentLimit(handlers['remove-app']),
  'start-beside': retryOnDeploymentLimit(handlers['start-beside']),
  'scale-app': retryOnDeploymentLimit(handlers['scale-app']),
  'return-to-version': retryOnDeploymentLimit(handlers['return-to-version']),
  'remove-named-backup': withRecordingOfBackupRemoval(handlers['remove-named-backup']),
  'stage-kept-zookeeper': handlers['stage-zookeeper-image'],
}

for (const [name, handler] of Object.entries(actionHandlers))
  if (getActionTraits(name).recordsFacts) Object.assign(actionHandlers, { [name]: withNodeFactsRecorded(handler) })

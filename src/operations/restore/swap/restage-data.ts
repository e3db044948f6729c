// Makes sure that the staged data is still complete on every master before any service is stopped.

import type { ActionHandler, ClusterContext } from '../../../cluster/context/cluster-context.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import type { ActionData } from '../../../plan/types.ts'
import { stageEtcdImageHandler } from '../etcd/stage-etcd-data.ts'
import { stageLogImageHandler } from '../replicated-log/stage-replicated-logs.ts'
import { stageEmptyZookeeperHandler } from '../zookeeper/stage-empty-zookeeper.ts'
import { isZookeeperImageAction, stageZookeeperImageHandler } from '../zookeeper/stage-zookeeper-data.ts'

type StageAction = ActionOf<(typeof stageActionKinds)[number]>

/**
 * Copies the staged data to the masters again if it is no longer complete. A run may be resumed days after it staged
 * the data.
 */
export async function restageIncompleteData(ctx: ClusterContext, stepContext: StepContext): Promise<void> {
  const ensureStaged = async <D extends StageAction['type']>(action: ActionOf<D>, handler: ActionHandler<D>) => {
    if ((await handler.probe(action, ctx, stepContext)) === 'in-place') return
    stepContext.log('the image is no longer complete on every master: copying it again')
    await handler.perform(action, ctx, stepContext)
  }
  for (const stageAction of stepContext.finished().filter(isStageAction)) {
    if (isZookeeperImageAction(stageAction)) await ensureStaged(stageAction, stageZookeeperImageHandler)
    else if (stageAction.type === 'stage-log-image') await ensureStaged(stageAction, stageLogImageHandler)
    else if (stageAction.type === 'stage-etcd-image') await ensureStaged(stageAction, stageEtcdImageHandler)
    else await ensureStaged(stageAction, stageEmptyZookeeperHandler)
  }
}

const stageActionKinds = [
  'stage-zookeeper-image',
  'stage-kept-zookeeper',
  'stage-empty-zookeeper',
  'stage-log-image',
  'stage-etcd-image',
] as const
const isStageAction = (action: ActionData): action is StageAction => stageActionKinds.some(kind => kind === action.type)

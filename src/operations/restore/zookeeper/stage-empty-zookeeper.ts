// Stages an empty data folder next to the data of one ZooKeeper server.

import type { ActionHandler } from '../../../cluster/context/cluster-context.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { type FileToStage, probeStagedDataOnMasters, stageDataOnMasters } from '../swap/stage-data.ts'

const toStagingRequest = ({ node, room }: ActionOf<'stage-empty-zookeeper'>) =>
  ({ what: 'zookeeper', masters: [node], room, image: 'empty', epoch: undefined }) as const

export const stageEmptyZookeeperHandler: ActionHandler<'stage-empty-zookeeper'> = {
  probe: (action, ctx, stepContext) => probeStagedDataOnMasters(ctx, toStagingRequest(action), stepContext),

  async perform(action, ctx, stepContext) {
    await stageDataOnMasters(ctx, toStagingRequest(action), noFiles(), stepContext)
    return `ready on ${action.node}`
  },
}

async function* noFiles(): AsyncGenerator<FileToStage> {}

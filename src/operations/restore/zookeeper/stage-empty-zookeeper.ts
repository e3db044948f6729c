// Stages an empty data folder next to the data of one ZooKeeper server.

import type { ActionHandler } from '../../../cluster/context/action-handler.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { type ImageFile, probeStagedImage, stageImage } from '../swap/stage-image.ts'

const toStagingRequest = ({ node, room }: ActionOf<'lay-empty-zookeeper'>) =>
  ({ what: 'zookeeper', masters: [node], room, image: 'empty', epoch: undefined }) as const

export const stageEmptyZookeeperHandler: ActionHandler<'lay-empty-zookeeper'> = {
  probe: (action, ctx, stepContext) => probeStagedImage(ctx, toStagingRequest(action), stepContext),

  async perform(action, ctx, stepContext) {
    await stageImage(ctx, toStagingRequest(action), noFiles(), stepContext)
    return `ready on ${action.node}`
  },
}

async function* noFiles(): AsyncGenerator<ImageFile> {}

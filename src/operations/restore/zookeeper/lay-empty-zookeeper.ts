// Stages an empty data folder next to the data of one ZooKeeper server.

import type { Does } from '../../../cluster/context/does.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import { type ImageFile, layImage, lookAtImage } from '../swap/lay-image.ts'

const laying = ({ node, room }: ActionOf<'lay-empty-zookeeper'>) =>
  ({ what: 'zookeeper', masters: [node], room, image: 'empty', epoch: undefined }) as const

export const layEmptyZookeeper: Does<'lay-empty-zookeeper'> = {
  look: (action, world, context) => lookAtImage(world, laying(action), context),

  async perform(action, world, context) {
    await layImage(world, laying(action), noFiles(), context)
    return `ready on ${action.node}`
  },
}

async function* noFiles(): AsyncGenerator<ImageFile> {}

// Makes sure that the staged image is still complete on every master before any service is stopped.

import type { Does } from '../../../cluster/context/does.ts'
import type { World } from '../../../cluster/context/world.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { ActionOf } from '../../../plan/actions.ts'
import type { ActionData } from '../../../plan/types.ts'
import { layLogImage } from '../replicated-log/lay-log-image.ts'
import { layEmptyZookeeper } from '../zookeeper/lay-empty-zookeeper.ts'
import { layZookeeperImage } from '../zookeeper/lay-zookeeper-image.ts'

type Lay = ActionOf<'lay-zookeeper-image' | 'lay-empty-zookeeper' | 'lay-log-image'>

/** Copies an image again if it is no longer complete. A run may be resumed days after it staged the image. */
export async function layAgain(world: World, context: StepContext): Promise<void> {
  const complete = async <D extends Lay['do']>(action: ActionOf<D>, does: Does<D>) => {
    if ((await does.look(action, world, context)) === 'in-place') return
    context.say('the image is no longer complete on every master: copying it again')
    await does.perform(action, world, context)
  }
  for (const action of (context.finished?.() ?? []).filter(isLay)) {
    if (action.do === 'lay-zookeeper-image') await complete(action, layZookeeperImage)
    else if (action.do === 'lay-log-image') await complete(action, layLogImage)
    else await complete(action, layEmptyZookeeper)
  }
}

const kinds: readonly string[] = ['lay-zookeeper-image', 'lay-empty-zookeeper', 'lay-log-image'] satisfies Lay['do'][]
const isLay = (action: ActionData): action is Lay => kinds.includes(action.do)

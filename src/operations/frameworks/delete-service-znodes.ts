// Deletes a removed framework's znodes, by restoring an empty subtree in mirror mode.

import { Failed } from '../../base/errors.ts'
import type { BatchClient } from '../../clients/zookeeper/batch/client.ts'
import type { Does } from '../../cluster/context/does.ts'
import { withPipe } from '../../cluster/discovery/zookeeper-pipe.ts'
import type { ActionOf } from '../../plan/actions.ts'
import type { MergeRule } from '../restore/subtree/compare.ts'
import { bytesOf } from '../restore/subtree/read-subtree.ts'
import { compare, restore } from '../restore/subtree/restore.ts'
import { fenceOf } from '../restore/subtree/restore-subtree.ts'
import type { Wanted } from '../restore/subtree/wanted.ts'
import { assertNotInUse } from './in-use.ts'

const nothing = ({ path }: ActionOf<'delete-service-znodes'>): Wanted => ({
  top: bytesOf(path),
  znodes: new Map(),
  above: [],
  ephemerals: new Set(),
  ttls: 0,
  members: 0,
})

const ruleOf = ({ upTo }: ActionOf<'delete-service-znodes'>): MergeRule => ({
  how: 'mirror',
  removesUpTo: BigInt(upTo),
})

export const deleteServiceZnodes: Does<'delete-service-znodes'> = {
  async look(action, world) {
    const left = await withPipe(world, pipe => leftOf(pipe, action))
    if (left.znodes === 0) return 'in-place'
    return left.why === undefined ? 'absent' : { unclear: left.why }
  },

  async perform(action, world, { token, signal, say }) {
    await assertNotInUse(world, { framework: action.framework, roles: [] })
    const hasCredentials = world.file.zookeeper.auth !== undefined
    const remove = async (pipe: BatchClient) => {
      const { why } = await leftOf(pipe, action)
      if (why !== undefined) throw new Failed(`${why}. None was deleted`)
      const options = { fence: await fenceOf(pipe, token), hasCredentials, hasContainers: false, signal, say }
      const { removed } = await restore(pipe, nothing(action), ruleOf(action), options)
      const left = await leftOf(pipe, action)
      if (left.znodes > 0) throw new Failed(`${left.znodes} znodes are still in ${action.path}`)
      return `znodes deleted: ${removed}`
    }
    return withPipe(world, remove, { signal })
  },
}

/** Counts the remaining znodes. `why` is set if the framework may still be alive; then nothing is deleted. */
async function leftOf(
  pipe: BatchClient,
  action: ActionOf<'delete-service-znodes'>,
): Promise<{ znodes: number; why?: string }> {
  const { difference } = await compare(pipe, nothing(action), ruleOf(action))
  const { current, stays, unseen } = difference
  const znodes = current.znodes + unseen.length
  if (unseen.length > 0) return { znodes, why: `${unseen.length} znodes in ${action.path} can't be read` }
  if (stays.ephemeral > 0) return { znodes, why: `a client is connected and holds znodes in ${action.path}` }
  if (stays.later.length > 0)
    return { znodes, why: `${stays.later.length} znodes in ${action.path} were created after the plan was made` }
  return { znodes }
}

// Restores a subtree of ZooKeeper through its API.

import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { op } from '../../../clients/zookeeper/batch/protocol.ts'
import { dataVersionOf, statBytes } from '../../../clients/zookeeper/batch/stat.ts'
import type { Does } from '../../../cluster/context/does.ts'
import { withPipe } from '../../../cluster/discovery/zookeeper-pipe.ts'
import { oldestServer } from '../../../cluster/discovery/zookeeper-server.ts'
import { paths, readCounter } from '../../../cluster/lock/zookeeper/format.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { Subtree } from '../../../plan/actions.ts'
import { type Fence, FencedOff } from './apply.ts'
import { hasContainers } from './changes.ts'
import { isNothing, type MergeRule } from './compare.ts'
import { readSubtree } from './read-subtree.ts'
import { compare, restore } from './restore.ts'

export const mergeRuleOf = ({ how, removesUpTo }: Subtree): MergeRule => ({ how, removesUpTo: BigInt(removesUpTo) })

export const restoreSubtree: Does<'restore-subtree'> = {
  async look(action, world) {
    const { wanted } = await readSubtree(world, action)
    const { difference } = await withPipe(world, pipe => compare(pipe, wanted, mergeRuleOf(action)))
    return isNothing(difference) ? 'in-place' : 'absent'
  },

  async perform(action, world, { token, signal, say }) {
    const { wanted } = await readSubtree(world, action)
    const options = {
      hasCredentials: world.file.zookeeper.auth !== undefined,
      hasContainers: hasContainers(await oldestServer(world)),
      signal,
      say,
      onProgress: reportProgress(say),
    }
    const { created, set, acls, removed, counted } = await withPipe(
      world,
      async pipe => restore(pipe, wanted, mergeRuleOf(action), { ...options, fence: await fenceOf(pipe, token) }),
      { signal },
    )
    return `znodes: ${created} created, ${set} updated, ${removed} deleted; ${acls} ACLs and ${counted} sequence counters set`
  },
}

/**
 * Returns the fence with which each write checks that no other run has taken the lock.
 * @throws FencedOffError
 */
export async function fenceOf(pipe: BatchClient, token: number): Promise<Fence> {
  const body = await pipe.call(op.getData, 'get', to => to.string(paths.token).boolean(false))
  const seen = readCounter(body.buffer() ?? Buffer.alloc(0))
  if (seen !== token) throw new FencedOff(`another run has the lock (token ${seen}, ours is ${token})`)
  return { path: paths.token, version: dataVersionOf(body.bytes.subarray(body.at, body.at + statBytes)) }
}

/** Milliseconds between two lines of progress. */
const progressIntervalMs = 3_000

function reportProgress(say: StepContext['say']): (done: number, of: number) => void {
  let last = performance.now()
  return (done, of) => {
    if (performance.now() - last < progressIntervalMs) return
    last = performance.now()
    say(`${done} of ${of} changes done`)
  }
}

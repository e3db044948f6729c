// Deletes a plan's items from the nodes' disks. Items that are in use or have changed are kept.

import { because, Failed } from '../../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import { sayBytes } from '../../base/text/bytes.ts'
import { counted, listSome } from '../../base/text/list-some.ts'
import type { Does } from '../../cluster/context/does.ts'
import type { World } from '../../cluster/context/world.ts'
import { askAsRoot } from '../../cluster/discovery/node.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { deleteFromDiskScript, readLeft } from './delete-script.ts'
import { limitArguments } from './survey-disks.ts'

type OnNode = ActionOf<'free-disk'>['nodes'][number]

const within = { look: 60_000, delete: 30 * 60_000 } as const

export const freeDisk: Does<'free-disk'> = {
  async look(action, world) {
    const left = await mapParallel(action.nodes, nodesAtOnce, on => leftOn(world, action, on, 'look'))
    return left.every(names => names.length === 0) ? 'in-place' : 'absent'
  },

  /** Continues if one node fails, because the others may be nearly full. */
  async perform(action, world, { signal, say }) {
    let done = 0
    const results = await mapParallel(action.nodes, nodesAtOnce, async on => {
      signal.throwIfAborted()
      try {
        const left = new Set(await leftOn(world, action, on, 'delete'))
        const stays = on.items.filter(({ name }) => left.has(name))
        const freed = on.items.reduce((sum, { name, bytes }) => sum + (left.has(name) ? 0 : bytes), 0)
        return {
          freed,
          deleted: on.items.length - stays.length,
          stays: stays.map(item => `${on.node} ${sayItem(item)}`),
        }
      } catch (error) {
        return { failed: `${on.node}: ${because(error)}` }
      } finally {
        say(`${++done} of ${counted(action.nodes.length, 'node')}`)
      }
    })
    const failed = results.flatMap(result => ('failed' in result ? [result.failed] : []))
    if (failed.length > 0) throw new Failed(listSome(failed, '; '))
    return sayFreed(results.flatMap(result => ('failed' in result ? [] : [result])))
  },
}

const sayItem = ({ name, says = name }: OnNode['items'][number]): string => says

interface Freed {
  readonly freed: number
  readonly deleted: number
  readonly stays: readonly string[]
}

function sayFreed(results: readonly Freed[]): string {
  const stays = results.flatMap(result => result.stays)
  const deleted = results.reduce((sum, result) => sum + result.deleted, 0)
  const freed = `deleted ${deleted}, up to ${sayBytes(results.reduce((sum, result) => sum + result.freed, 0))}`
  return stays.length === 0 ? freed : `${freed}; in use or changed by now, and kept: ${listSome(stays)}`
}

/** Returns the names of the items that still exist. After `delete`, these are the ones that had to be kept. */
async function leftOn(
  world: World,
  { kind, limits }: ActionOf<'free-disk'>,
  { node, items }: OnNode,
  how: 'look' | 'delete',
): Promise<readonly string[]> {
  const left = await askAsRoot(world, node, deleteFromDiskScript, {
    purpose: 'deleting unused files',
    args: [...limitArguments(limits), kind, how],
    stdin: Buffer.from(items.map(({ identity, name }) => `${identity}\t${name}\n`).join('')),
    timeoutMs: within[how],
  })
  return readLeft(left)
}

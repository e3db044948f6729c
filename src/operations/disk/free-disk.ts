// Deletes a plan's items from the nodes' disks. Items that are in use or have changed are kept.

import { errorMessage, OperationError } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { readScript } from '../../base/shell/script.ts'
import { formatBytes, formatCount, formatShortList } from '../../base/text/format.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { runAsRootOnNode } from '../../cluster/discovery/node.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { getDeletableVariables } from './node-disks.ts'

type NodeItems = ActionOf<'free-disk'>['nodes'][number]

const deleteFromDiskScript = readScript(import.meta, 'scripts/delete.sh')

const timeoutsMs = { look: 60_000, delete: 30 * 60_000 } as const

export const freeDiskHandler: ActionHandler<'free-disk'> = {
  async probe(action, ctx) {
    const left = await mapParallel(action.nodes, maxParallelNodes, on => runDeleteScript(ctx, action, on, 'look'))
    return left.every(names => names.length === 0) ? 'in-place' : 'absent'
  },

  /** Deletes the items on all nodes. Continues if one node fails, because the others may be nearly full. */
  async perform(action, ctx, { signal, log }) {
    let done = 0
    const results = await mapParallel(action.nodes, maxParallelNodes, async on => {
      signal.throwIfAborted()
      try {
        const left = new Set(await runDeleteScript(ctx, action, on, 'delete'))
        const stays = on.items.filter(({ name }) => left.has(name))
        const freed = on.items.reduce((sum, { name, bytes }) => sum + (left.has(name) ? 0 : bytes), 0)
        return {
          freed,
          deleted: on.items.length - stays.length,
          stays: stays.map(item => `${on.node} ${formatItem(item)}`),
        }
      } catch (error) {
        return { failed: `${on.node}: ${errorMessage(error)}` }
      } finally {
        log(`${++done} of ${formatCount(action.nodes.length, 'node')}`)
      }
    })
    const failed = results.flatMap(result => ('failed' in result ? [result.failed] : []))
    if (failed.length > 0) throw new OperationError(formatShortList(failed, '; '))
    return formatFreed(results.flatMap(result => ('failed' in result ? [] : [result])))
  },
}

const formatItem = ({ name, says = name }: NodeItems['items'][number]): string => says

interface Freed {
  readonly freed: number
  readonly deleted: number
  readonly stays: readonly string[]
}

function formatFreed(results: readonly Freed[]): string {
  const stays = results.flatMap(result => result.stays)
  const deleted = results.reduce((sum, result) => sum + result.deleted, 0)
  const freed = `deleted ${deleted}, up to ${formatBytes(results.reduce((sum, result) => sum + result.freed, 0))}`
  return stays.length === 0 ? freed : `${freed}; in use or changed by now, and kept: ${formatShortList(stays)}`
}

/** Returns the names of the items that still exist. After `delete`, these are the ones that had to be kept. */
async function runDeleteScript(
  ctx: ClusterContext,
  { kind, limits }: ActionOf<'free-disk'>,
  { node, items }: NodeItems,
  how: 'look' | 'delete',
): Promise<readonly string[]> {
  const left = await runAsRootOnNode(ctx, node, deleteFromDiskScript, {
    purpose: 'deleting unused files',
    variables: { ...getDeletableVariables(limits), kind, how },
    stdin: Buffer.from(items.map(({ identity, name }) => `${identity}\t${name}\n`).join('')),
    timeoutMs: timeoutsMs[how],
  })
  const lines = left.split('\n').filter(line => line !== '')
  if (lines.at(-1) !== 'end') throw new OperationError('the script that deletes from its disks did not finish')
  return lines.slice(0, -1)
}

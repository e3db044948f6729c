// Deletes a plan's items from the nodes' disks. Items that are in use or have changed are kept.

import { errorMessage, OperationError } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { formatBytes, formatCount, formatShortList } from '../../base/text/format.ts'
import type { ActionHandler } from '../../cluster/context/cluster-context.ts'
import type { NodeItems } from './node-disks.ts'
import { getDiskStrategy } from './strategy.ts'

export const freeDiskHandler: ActionHandler<'free-disk'> = {
  async probe(action, ctx) {
    const { lookOrDelete } = getDiskStrategy(ctx)
    const leftByNode = await mapParallel(action.nodes, maxParallelNodes, on => lookOrDelete(ctx, action, on, 'look'))
    return leftByNode.every(remainingItemNames => remainingItemNames.length === 0) ? 'in-place' : 'absent'
  },

  /** Deletes the items on all nodes. Continues if one node fails, because the others may be nearly full. */
  async perform(action, ctx, { signal, log }) {
    const { lookOrDelete } = getDiskStrategy(ctx)
    let doneNodeCount = 0
    const nodeResults = await mapParallel(action.nodes, maxParallelNodes, async nodeItems => {
      signal.throwIfAborted()
      try {
        const keptNames = new Set(await lookOrDelete(ctx, action, nodeItems, 'delete'))
        const keptItems = nodeItems.items.filter(({ name }) => keptNames.has(name))
        const freedBytes = nodeItems.items.reduce((sum, { name, bytes }) => sum + (keptNames.has(name) ? 0 : bytes), 0)
        return {
          freedBytes,
          deletedCount: nodeItems.items.length - keptItems.length,
          keptItemTexts: keptItems.map(keptItem => `${nodeItems.node} ${formatItem(keptItem)}`),
        }
      } catch (error) {
        return { failureText: `${nodeItems.node}: ${errorMessage(error)}` }
      } finally {
        log(`${++doneNodeCount} of ${formatCount(action.nodes.length, 'node')}`)
      }
    })
    const errorTexts = nodeResults.flatMap(nodeResult => ('failureText' in nodeResult ? [nodeResult.failureText] : []))
    if (errorTexts.length > 0) throw new OperationError(formatShortList(errorTexts, '; '))
    return formatFreed(nodeResults.flatMap(nodeResult => ('failureText' in nodeResult ? [] : [nodeResult])))
  },
}

const formatItem = ({ name, message = name }: NodeItems['items'][number]): string => message

interface Freed {
  readonly freedBytes: number
  readonly deletedCount: number
  readonly keptItemTexts: readonly string[]
}

function formatFreed(nodeResults: readonly Freed[]): string {
  const keptTexts = nodeResults.flatMap(nodeResult => nodeResult.keptItemTexts)
  const deletedItemCount = nodeResults.reduce((itemTotal, nodeResult) => itemTotal + nodeResult.deletedCount, 0)
  const freed = `deleted ${deletedItemCount}, up to ${formatBytes(nodeResults.reduce((sum, nodeResult) => sum + nodeResult.freedBytes, 0))}`
  return keptTexts.length === 0 ? freed : `${freed}; in use or changed by now, and kept: ${formatShortList(keptTexts)}`
}

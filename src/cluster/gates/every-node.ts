// Runs one check on several nodes at once, and combines the results into one verdict.

import { because, remedyOf } from '../../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import { counted, listSome } from '../../base/text/list-some.ts'
import type { NodeName, Verdict } from '../../plan/types.ts'
import { provesDown } from '../discovery/outage.ts'

/** A short description of the problem, or undefined if the node is healthy. */
type Complaint = string | undefined

/** A node that can't be asked counts as unhealthy, with the reason. */
export async function everyNode(
  nodes: readonly NodeName[],
  words: { readonly well: string; readonly wanted: string; readonly remedy?: (first: NodeName) => string },
  ask: (node: NodeName) => Promise<Complaint>,
): Promise<Verdict> {
  const complaints = await mapParallel(nodes, nodesAtOnce, async node => {
    try {
      const complaint = await ask(node)
      return complaint === undefined ? undefined : { node, says: `${node} ${complaint}` }
    } catch (error) {
      const says = `${node} can't be checked: ${because(error).replace(/\.$/, '')}`
      return { node, says, error, isUnknown: !provesDown(error) }
    }
  })
  const wrong = complaints.filter(complaint => complaint !== undefined)
  const [first] = wrong
  if (!first) return { well: true, saw: words.well, wanted: words.wanted }
  const saw = listSome(
    wrong.map(({ says }) => says),
    '; ',
  )
  const remedy = remedyOf(first.error) ?? words.remedy?.(first.node)
  const unknown = wrong.every(({ isUnknown }) => isUnknown) && ({ unknown: true } as const)
  return { well: false, ...unknown, saw, wanted: words.wanted, ...(remedy && { remedy }) }
}

/** Returns text like `3 of 3 masters`. */
export const count = (nodes: readonly NodeName[], noun: string): string =>
  `${nodes.length} of ${counted(nodes.length, noun)}`

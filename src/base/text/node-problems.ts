// Lists the problems of several nodes, and says a cause that they share once.

import { formatShortList } from './format.ts'

interface NodeMessage {
  readonly node: string
  /** It names the node. */
  readonly message: string
}

/** Leaves out the node's name, and the address that follows it in brackets. */
function withoutNode({ node, message }: NodeMessage): string {
  const name = node.replaceAll(/\W/g, '\\$&')
  const address = new RegExp(`${name} \\((\\S+:\\d+)\\)`).exec(message)?.[1] ?? ''
  return message.replaceAll(address, '').replaceAll(new RegExp(`(?<![\\w./-])${name}(?![\\w/-]|\\.\\w)`, 'g'), '')
}

/** Returns a text for each cause, such as `m1 has no leader (likewise m2, m3)`. */
export function mergeNodeProblems(problems: readonly NodeMessage[]): readonly string[] {
  return [...Map.groupBy(problems, withoutNode).values()].map(([firstProblem, ...otherProblems]) => {
    const sharedMessage = firstProblem?.message.replace(/\.$/, '') ?? ''
    const otherNodes = otherProblems.filter(other => other.message !== firstProblem?.message).map(({ node }) => node)
    return otherNodes.length === 0 ? sharedMessage : `${sharedMessage} (likewise ${formatShortList(otherNodes)})`
  })
}

export const formatNodeProblems = (problems: readonly NodeMessage[]): string =>
  formatShortList(mergeNodeProblems(problems), '; ')

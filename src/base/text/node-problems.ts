// Lists the problems of several nodes, and says a cause that they share once.

import { formatShortList } from './format.ts'

interface NodeMessage {
  readonly node: string
  /** It names the node. */
  readonly message: string
}

/** Leaves out the node's name, and the address that follows it in brackets. */
function withoutNode({ node, message }: NodeMessage): string {
  const name = RegExp.escape(node)
  const hostAndPort = new RegExp(`${name} \\((\\S+:\\d+)\\)`).exec(message)?.[1] ?? ''
  return message.replaceAll(hostAndPort, '').replaceAll(new RegExp(`(?<![\\w./-])${name}(?![\\w/-]|\\.\\w)`, 'g'), '')
}

/** Returns a text for each cause, such as `m1 has no leader (likewise m2, m3)`. */
export function mergeNodeProblems(nodeMessages: readonly NodeMessage[]): readonly string[] {
  return [...Map.groupBy(nodeMessages, withoutNode).values()].map(([firstOfCause, ...restOfCause]) => {
    const sharedMessage = firstOfCause?.message.replace(/\.$/, '') ?? ''
    const likewiseNodes = restOfCause.filter(other => other.message !== firstOfCause?.message).map(({ node }) => node)
    return likewiseNodes.length === 0 ? sharedMessage : `${sharedMessage} (likewise ${formatShortList(likewiseNodes)})`
  })
}

export const formatNodeProblems = (nodeMessages: readonly NodeMessage[]): string =>
  formatShortList(mergeNodeProblems(nodeMessages), '; ')

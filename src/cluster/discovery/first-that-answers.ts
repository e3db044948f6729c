// Asks one node after another until one answers.
import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage } from '../../base/errors.ts'
import type { NodeName } from '../../plan/types.ts'

/** The delay before the next node is asked too. A node that is down would take much longer to time out. */
const headStartMs = 1000

/**
 * Asks the nodes with staggered starts, and returns the first successful answer.
 * @throws AggregateError with every node's error if none answers
 */
export async function queryNodesUntilOneAnswers<T>(
  nodes: readonly NodeName[],
  query: (node: NodeName) => Promise<T>,
): Promise<T> {
  const pending: Promise<T>[] = []
  for (const node of nodes) {
    pending.push(query(node))
    const any = Promise.any(pending).then(
      answer => ({ answer }),
      () => undefined,
    )
    const first = await Promise.race([any, pause(headStartMs, undefined, { ref: false })])
    if (first) return first.answer
  }
  try {
    return await Promise.any(pending)
  } catch (error) {
    const errors: readonly unknown[] = error instanceof AggregateError ? error.errors : [error]
    const reasons = [...new Set(errors.map(errorMessage))]
    throw new AggregateError(errors, `none of ${nodes.join(', ')} answers: ${reasons.join('; ')}`)
  }
}

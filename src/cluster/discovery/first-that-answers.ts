// Asks one node after another until one answers.

import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage } from '../../base/errors.ts'
import { formatNodeProblems } from '../../base/text/node-problems.ts'
import type { NodeName } from '../../plan/types.ts'

/** The delay before the next node is asked too. A node that is down would take much longer to time out. */
const headStartMs = 1000

/**
 * Asks the nodes with staggered starts, and returns the first successful answer.
 * @throws AggregateError with every node's error if none answers
 */
export async function queryNodesUntilOneAnswers<T>(
  nodes: readonly NodeName[],
  queryNode: (node: NodeName) => Promise<T>,
): Promise<T> {
  const pendingAnswers: Promise<T>[] = []
  for (const node of nodes) {
    pendingAnswers.push(queryNode(node))
    const anyAnswerPromise = Promise.any(pendingAnswers).then(
      answer => ({ answer }),
      () => undefined,
    )
    const wrappedFirstAnswer = await Promise.race([anyAnswerPromise, pause(headStartMs, undefined, { ref: false })])
    if (wrappedFirstAnswer) return wrappedFirstAnswer.answer
  }
  try {
    return await Promise.any(pendingAnswers)
  } catch (error) {
    const errors: readonly unknown[] = error instanceof AggregateError ? error.errors : [error]
    const reasonsText = formatNodeProblems(nodes.map((node, index) => ({ node, message: errorMessage(errors[index]) })))
    throw new AggregateError(errors, `none of ${nodes.join(', ')} answers: ${reasonsText}`)
  }
}

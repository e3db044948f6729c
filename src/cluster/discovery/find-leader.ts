// Asks all masters at once which one leads, without waiting for silent ones.
import { errorMessage, OperationError } from '../../base/errors.ts'
import type { NodeName } from '../../plan/types.ts'
import { type ClusterContext, listMasterNames } from '../context/cluster-context.ts'
import { NoLeaderError, provesServiceDown } from './outage.ts'

interface LeaderQuery<T> {
  readonly ask: (node: NodeName) => Promise<T>
  readonly leads: (answer: T) => boolean
  /** The service's name in messages, such as `Marathon`. */
  readonly who: string
  readonly how?: string
  readonly next: string
}

/**
 * Asks all masters at once, and returns the answer of the one that leads the service.
 * @throws NoLeaderError with the reasons of nodes that could not be asked
 */
export async function findLeader<T>(
  ctx: ClusterContext,
  { ask, leads: isLeader, who, how = '', next }: LeaderQuery<T>,
): Promise<T> {
  const asked = listMasterNames(ctx).map(ask)
  const leading = asked.map(async answer => {
    const one = await answer
    if (isLeader(one)) return one
    throw new OperationError('it does not lead')
  })
  try {
    return await Promise.any(leading)
  } catch {
    const answers = await Promise.allSettled(asked)
    const unasked = answers.flatMap(answer => (answer.status === 'rejected' ? [answer.reason] : []))
    const leads = unasked.every(provesServiceDown) ? 'leads' : 'is known to lead'
    const reasons = [...new Set(unasked.map(errorMessage))].map(reason => `; ${reason}`)
    throw new NoLeaderError(`no ${who} ${leads}${how}${reasons.join('')}`, next, unasked)
  }
}

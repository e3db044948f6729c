// Asks the masters which one leads, without waiting for silent ones.

import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage, OperationError } from '../../base/errors.ts'
import type { Suggestion } from '../../base/text/suggestion.ts'
import type { NodeName } from '../../plan/types.ts'
import { oncePerContext } from '../context/cache.ts'
import { type ClusterContext, listMasterNames } from '../context/cluster-context.ts'
import { NoLeaderError, provesServiceDown } from './outage.ts'

interface LeaderQuery<T> {
  readonly ask: (node: NodeName) => Promise<T>
  readonly leads: (answer: T) => boolean
  /** The service's name in messages, such as `Marathon`. */
  readonly who: string
  readonly how?: string
  readonly next: Suggestion
}

/** The master that led each service when it was last asked. */
const getLastLeaders = oncePerContext(() => new Map<string, NodeName>())
/** How long the last leader has to answer before the others are asked too. */
const headStartMs = 500

/**
 * Returns the answer of the master that leads the service. Asks the last leader first, and all if that one no longer leads.
 * @throws NoLeaderError with the reasons of nodes that could not be asked
 */
export async function findLeader<T>(
  ctx: ClusterContext,
  { ask, leads: isLeader, who, how = '', next }: LeaderQuery<T>,
): Promise<T> {
  const known = getLastLeaders(ctx)
  const names = listMasterNames(ctx)
  const last = names.find(name => name === known.get(who))
  const ofLast = last === undefined ? undefined : ask(last)
  const early = ofLast && (await Promise.race([ofLast.catch(() => {}), pause(headStartMs, undefined, { ref: false })]))
  if (early && isLeader(early)) return early

  const pending = names.map(name => ({ name, answer: (name === last && ofLast) || ask(name) }))
  const leading = pending.map(async ({ name, answer }) => {
    const one = await answer
    if (!isLeader(one)) throw new OperationError('it does not lead')
    known.set(who, name)
    return one
  })
  try {
    return await Promise.any(leading)
  } catch {
    const answers = await Promise.allSettled(pending.map(({ answer }) => answer))
    const unasked = answers.flatMap(answer => (answer.status === 'rejected' ? [answer.reason] : []))
    const leads = unasked.every(provesServiceDown) ? 'leads' : 'is known to lead'
    const reasons = [...new Set(unasked.map(errorMessage))].map(reason => `; ${reason}`)
    throw new NoLeaderError(`no ${who} ${leads}${how}${reasons.join('')}`, next, unasked)
  }
}

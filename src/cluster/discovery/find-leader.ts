// Asks all masters at once which one leads, without waiting for silent ones.
import { because, Failed } from '../../base/errors.ts'
import type { NodeName } from '../../plan/types.ts'
import { masterNames, type World } from '../context/world.ts'
import { NoLeader, provesDown } from './outage.ts'

interface Wanted<T> {
  readonly ask: (node: NodeName) => Promise<T>
  readonly leads: (answer: T) => boolean
  /** The service's name in messages, such as `Marathon`. */
  readonly who: string
  readonly how?: string
  readonly next: string
}

/** @throws NoLeader with the reasons of nodes that could not be asked */
export async function findLeader<T>(
  world: World,
  { ask, leads: isLeader, who, how = '', next }: Wanted<T>,
): Promise<T> {
  const asked = masterNames(world).map(ask)
  const leading = asked.map(async answer => {
    const one = await answer
    if (isLeader(one)) return one
    throw new Failed('it does not lead')
  })
  try {
    return await Promise.any(leading)
  } catch {
    const answers = await Promise.allSettled(asked)
    const unasked = answers.flatMap(answer => (answer.status === 'rejected' ? [answer.reason] : []))
    const leads = unasked.every(provesDown) ? 'leads' : 'is known to lead'
    const reasons = [...new Set(unasked.map(because))].map(reason => `; ${reason}`)
    throw new NoLeader(`no ${who} ${leads}${how}${reasons.join('')}`, next, unasked)
  }
}

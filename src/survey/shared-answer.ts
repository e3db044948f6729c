// Shares the answer of a Mesos or Marathon between all who ask at once, or soon after.
import type { Service } from '../http/service.ts'
import type { NodeName } from '../plan/types.ts'
import { serviceOn, type World } from '../world/world.ts'

interface Shared<T> {
  readonly askedAt: number
  readonly answer: Promise<T>
  isRunning: boolean
}

/** When it was last said, for the world of these connections. */
const forgottenAt = new WeakMap<World['hosts'], number>()

/** From now on nobody gets an answer that was asked for earlier: a step has changed the cluster. */
export const forgetSharedAnswers = ({ hosts }: Pick<World, 'hosts'>): void =>
  void forgottenAt.set(hosts, performance.now())

/**
 * A request that is still running is shared, too, so that slow ones don't pile up on the master.
 * @param goodFor milliseconds
 */
export function sharedAnswer<T>(
  ask: (service: Service) => Promise<T>,
  goodFor: number,
  which: 'mesos' | 'marathon' = 'mesos',
) {
  const answers = new WeakMap<World['hosts'], Map<NodeName, Shared<T>>>()
  return (world: Pick<World, 'hosts'>, node: NodeName): Promise<T> => {
    const known = answers.get(world.hosts) ?? new Map<NodeName, Shared<T>>()
    answers.set(world.hosts, known)
    const last = known.get(node)
    const now = performance.now()
    const isValid = last && last.askedAt > (forgottenAt.get(world.hosts) ?? Number.NEGATIVE_INFINITY)
    if (isValid && (last.isRunning || now - last.askedAt < goodFor)) return last.answer
    const answer = ask(serviceOn(world, node, which))
    const shared = { askedAt: now, answer, isRunning: true }
    known.set(node, shared)
    const end = () => {
      shared.isRunning = false
    }
    // A failure is not kept: the next one asks again.
    answer.then(end, () => known.get(node) === shared && known.delete(node))
    return answer
  }
}

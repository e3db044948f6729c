// Shares the answer of a Mesos or Marathon between all who ask at once, or soon after.
import type { Service } from '../../clients/http/service.ts'
import type { NodeName } from '../../plan/types.ts'
import { serviceOn, type World } from '../context/world.ts'

interface Shared<T> {
  readonly askedAt: number
  readonly answer: Promise<T>
  answeredAt?: number
}

/** When it was last said, for the world of these connections. */
const forgottenAt = new WeakMap<World['hosts'], number>()

/** From now on nobody gets an answer that was asked for earlier: a step has changed the cluster. */
export const forgetSharedAnswers = ({ hosts }: Pick<World, 'hosts'>): void =>
  void forgottenAt.set(hosts, performance.now())

const oneLook = new WeakSet<World['hosts']>()

/**
 * For `check` and `status`, which change nothing: an answer's age counts from when it came, not from before the login,
 * and what a node said at the login is not asked again. Never for a world that a run uses.
 */
export const useAnswersAgain = ({ hosts }: Pick<World, 'hosts'>): void => void oneLook.add(hosts)

export const usesAnswersAgain = ({ hosts }: Pick<World, 'hosts'>): boolean => oneLook.has(hosts)

/**
 * A request that is still running is shared, too, so that slow ones don't pile up on the master.
 * @param maxAgeMs milliseconds
 */
export function sharedAnswer<T>(
  ask: (service: Service) => Promise<T>,
  maxAgeMs: number,
  which: 'mesos' | 'marathon' = 'mesos',
) {
  const answers = new WeakMap<World['hosts'], Map<NodeName, Shared<T>>>()
  return (world: Pick<World, 'hosts'>, node: NodeName): Promise<T> => {
    const known = answers.get(world.hosts) ?? new Map<NodeName, Shared<T>>()
    answers.set(world.hosts, known)
    const last = known.get(node)
    const now = performance.now()
    const isValid = last && last.askedAt > (forgottenAt.get(world.hosts) ?? Number.NEGATIVE_INFINITY)
    if (isValid && ageOf(last, now, usesAnswersAgain(world)) < maxAgeMs) return last.answer
    const answer = ask(serviceOn(world, node, which))
    const shared: Shared<T> = { askedAt: now, answer }
    known.set(node, shared)
    const end = () => {
      shared.answeredAt = performance.now()
    }
    // A failure is not kept: the next one asks again.
    answer.then(end, () => known.get(node) === shared && known.delete(node))
    return answer
  }
}

const ageOf = ({ askedAt, answeredAt }: Shared<unknown>, now: number, sinceAnswer: boolean): number =>
  answeredAt === undefined ? Number.NEGATIVE_INFINITY : now - (sinceAnswer ? answeredAt : askedAt)

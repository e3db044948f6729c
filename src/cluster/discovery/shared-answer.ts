// Shares one response from Mesos or Marathon among callers that ask at about the same time.
import type { Service } from '../../clients/http/service.ts'
import type { NodeName } from '../../plan/types.ts'
import { serviceOn, type World } from '../context/world.ts'

interface Shared<T> {
  readonly askedAt: number
  readonly answer: Promise<T>
  answeredAt?: number
}

/** The time of the last invalidation, for each set of connections. */
const forgottenAt = new WeakMap<World['hosts'], number>()

/** Discards the answers to all earlier requests. Called after a step has changed the cluster. */
export const forgetSharedAnswers = ({ hosts }: Pick<World, 'hosts'>): void =>
  void forgottenAt.set(hosts, performance.now())

const oneLook = new WeakSet<World['hosts']>()

/**
 * Lets the read-only commands `check` and `status` reuse more answers: an answer's age counts from its arrival, not
 * from before the login, and a node's status from the login is not fetched again. Never call this on the context of a
 * run.
 */
export const useAnswersAgain = ({ hosts }: Pick<World, 'hosts'>): void => void oneLook.add(hosts)

export const usesAnswersAgain = ({ hosts }: Pick<World, 'hosts'>): boolean => oneLook.has(hosts)

/**
 * Wraps `ask` in a per-node cache. A request in flight is shared too, so that slow ones don't pile up on the master.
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
    // Don't cache a failure, so that the next caller asks again.
    answer.then(end, () => known.get(node) === shared && known.delete(node))
    return answer
  }
}

const ageOf = ({ askedAt, answeredAt }: Shared<unknown>, now: number, sinceAnswer: boolean): number =>
  answeredAt === undefined ? Number.NEGATIVE_INFINITY : now - (sinceAnswer ? answeredAt : askedAt)

// Repeatable queries that don't block on a slow answer, and cache the last answer with its time.

import { setTimeout as pause } from 'node:timers/promises'
import { because } from '../base/errors.ts'
import {
  EmptyMachine,
  HostKeyChanged,
  HostKeyUnknown,
  LoginRefused,
  NodeError,
  SudoRefused,
  TimeLimitPassed,
  Unreachable,
} from '../clients/ssh/errors.ts'
import { provesDown } from '../cluster/discovery/outage.ts'
import { WaitsForQuorum, ZooKeeperDown } from '../cluster/discovery/zookeeper-server.ts'
import { StoreError } from '../store/store.ts'
import type { Answer } from './cluster-status.ts'

/** The timing of a cached query, in milliseconds. */
interface Pace {
  /** How long one call waits for an answer. A later call picks up an answer that arrives late. */
  readonly timeoutMs: number
  /** How long a cached answer is reused before the query runs again. */
  readonly maxAgeMs: number
}

export type AskAgain<T, About extends unknown[] = []> = (now: Date, ...about: About) => Promise<Answer<T>>

export function askAgain<T, About extends unknown[] = []>(
  question: (...about: About) => Promise<T>,
  { timeoutMs, maxAgeMs }: Pace,
): AskAgain<T, About> {
  let last: { readonly value: T; readonly at: Date } | undefined
  let failure: { readonly trouble: string; readonly isDown?: true } | undefined
  let underWay: Promise<Answer<T>> | undefined

  const ask = async (now: Date, about: About): Promise<Answer<T>> => {
    const answer = await answerTo(() => question(...about))
    underWay = undefined
    failure = 'trouble' in answer ? answer : undefined
    if ('value' in answer) last = { value: answer.value, at: now }
    return answer
  }

  return async (now, ...about) => {
    const age = last ? now.getTime() - last.at.getTime() : Number.POSITIVE_INFINITY
    if (last && failure === undefined && age < maxAgeMs) return { value: last.value }
    underWay ??= ask(now, about)
    const answer = await inTime(underWay, timeoutMs)
    if (answer && 'value' in answer) return answer
    // Keep using the cached value for a while: a store that always takes ten seconds is not a failure.
    if (!answer && last && failure === undefined && age < maxAgeMs + 3 * timeoutMs) return { value: last.value }
    return { ...(answer ?? failure ?? pending), ...(last ? { last } : {}) }
  }
}

/** Runs the query only once. The first caller waits for it; later callers get the answer or `pending`. */
export function askOnce<T, About extends unknown[] = []>(
  question: (...about: About) => Promise<T>,
): AskAgain<T, About> {
  let answer: Answer<T> | undefined
  return async (_now, ...about) => {
    if (answer) return answer
    answer = pending
    answer = await answerTo(() => question(...about))
    return answer
  }
}

const pending = { trouble: 'no answer yet', isPending: true } as const

const loginErrors = [Unreachable, HostKeyChanged, HostKeyUnknown, LoginRefused, SudoRefused, EmptyMachine]

export async function answerTo<T>(question: () => Promise<T>): Promise<Answer<T>> {
  try {
    return { value: await question() }
  } catch (error) {
    const lacksQuorum = error instanceof WaitsForQuorum
    return {
      trouble: because(error),
      ...(provesDown(error) && { isDown: true }),
      ...(error instanceof StoreError && error.remedy !== undefined && { remedy: error.remedy }),
      ...(lacksQuorum && { lacksQuorum }),
      ...((error instanceof TimeLimitPassed || (error instanceof ZooKeeperDown && !lacksQuorum)) && { isSilent: true }),
      ...(error instanceof NodeError && loginErrors.some(kind => error instanceof kind) && { noLogin: error.next }),
    }
  }
}

const inTime = <T>(answer: Promise<T>, timeoutMs: number): Promise<T | undefined> =>
  Number.isFinite(timeoutMs) ? Promise.race([answer, pause(timeoutMs, undefined, { ref: false })]) : answer

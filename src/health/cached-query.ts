// Repeatable queries that don't block on a slow answer, and cache the last answer with its time.

import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage } from '../base/errors.ts'
import {
  HostKeyChangedError,
  HostKeyUnknownError,
  LoginRefusedError,
  MachineLacksRoleOrClusterIdError,
  NodeError,
  NodeTimeoutError,
  NodeUnreachableError,
  NoShellError,
  SudoRefusedError,
} from '../clients/ssh/errors.ts'
import { EmptyMasterError, OtherClusterIdError } from '../cluster/context/dcos-kind.ts'
import { provesServiceDown } from '../cluster/discovery/outage.ts'
import {
  AwaitingQuorumError,
  ZookeeperDownError,
  ZookeeperUnaskableError,
} from '../cluster/discovery/zookeeper-server.ts'
import { ZookeeperHangsUpError } from '../cluster/discovery/zookeeper-socket.ts'
import { StoreError } from '../store/store.ts'
import type { QueryFailure, QueryResult } from './cluster-status.ts'

/** The timing of a cached query, in milliseconds. */
interface QueryTiming {
  /** How long one call waits for an answer. A later call picks up an answer that arrives late. */
  readonly timeoutMs: number
  /** How long a cached answer is reused before the query runs again. */
  readonly maxAgeMs: number
}

export type CachedQuery<T, About extends unknown[] = []> = (now: Date, ...about: About) => Promise<QueryResult<T>>

/** Creates a query. `maxAgeMs` matters only if the status is collected more than once. */
export type QueryFactory = <T, About extends unknown[]>(
  question: (...about: About) => Promise<T>,
  maxAgeMs?: number,
) => CachedQuery<T, About>

/** The cache time for queries that run scripts as root or open a ZooKeeper session. */
export const shortMaxAgeMs = 15_000
/** The cache time for queries that read the store or log in to agents. */
export const longMaxAgeMs = 60_000

export function createCachedQuery<T, About extends unknown[] = []>(
  question: (...about: About) => Promise<T>,
  { timeoutMs, maxAgeMs }: QueryTiming,
): CachedQuery<T, About> {
  let last: { readonly value: T; readonly at: Date } | undefined
  let failure: { readonly trouble: string; readonly isDown?: true } | undefined
  let inFlight: Promise<QueryResult<T>> | undefined

  const ask = async (now: Date, about: About): Promise<QueryResult<T>> => {
    const answer = await captureQueryResultOrError(() => question(...about))
    inFlight = undefined
    failure = 'trouble' in answer ? answer : undefined
    if ('value' in answer) last = { value: answer.value, at: now }
    return answer
  }

  return async (now, ...about) => {
    const age = last ? now.getTime() - last.at.getTime() : Number.POSITIVE_INFINITY
    if (last && failure === undefined && age < maxAgeMs) return { value: last.value }
    inFlight ??= ask(now, about)
    const answer = await awaitWithTimeout(inFlight, timeoutMs)
    if (answer && 'value' in answer) return answer
    // The query is still running, so keep using the cached value for a while: a store that always takes ten seconds is
    // not a failure.
    if (!answer && last && failure === undefined && age < maxAgeMs + 3 * timeoutMs) return { value: last.value }
    return { ...(answer ?? failure ?? pending), ...(last ? { last } : {}) }
  }
}

/** Runs the query only once. The first caller waits for it; later callers get the answer or `pending`. */
export function createOneTimeQuery<T, About extends unknown[] = []>(
  question: (...about: About) => Promise<T>,
): CachedQuery<T, About> {
  let answer: QueryResult<T> | undefined
  return async (_now, ...about) => {
    if (answer) return answer
    answer = pending
    answer = await captureQueryResultOrError(() => question(...about))
    return answer
  }
}

const pending = { trouble: 'no answer yet', isPending: true } as const

const loginErrors = [
  NodeUnreachableError,
  HostKeyChangedError,
  HostKeyUnknownError,
  LoginRefusedError,
  NoShellError,
  SudoRefusedError,
  MachineLacksRoleOrClusterIdError,
]

const replacedMachineErrors = [HostKeyChangedError, EmptyMasterError, OtherClusterIdError]

export async function captureQueryResultOrError<T>(question: () => Promise<T>): Promise<QueryResult<T>> {
  try {
    return { value: await question() }
  } catch (error) {
    const lacksQuorum = error instanceof AwaitingQuorumError
    return {
      trouble: errorMessage(error),
      ...(provesServiceDown(error) && { isDown: true }),
      ...(error instanceof StoreError && error.remedy !== undefined && { remedy: error.remedy }),
      ...((error instanceof ZookeeperUnaskableError || error instanceof ZookeeperHangsUpError) &&
        error.next[0] !== undefined && { remedy: error.next[0] }),
      ...(lacksQuorum && { lacksQuorum }),
      ...((error instanceof NodeTimeoutError || (error instanceof ZookeeperDownError && !lacksQuorum)) && {
        isSilent: true,
      }),
      ...(error instanceof NodeError && loginErrors.some(kind => error instanceof kind) && { noLogin: error.next }),
      ...(replacedMachineErrors.some(kind => error instanceof kind) && { isReplaced: true }),
    }
  }
}

export const mapQueryResult = <T, S>(answer: QueryResult<T>, map: (value: T) => S): QueryResult<S> =>
  'value' in answer ? { value: map(answer.value) } : mapQueryFailure(answer, map)

export const mapQueryFailure = <T, S>({ last, ...failure }: QueryFailure<T>, map: (value: T) => S): QueryFailure<S> =>
  last ? { ...failure, last: { value: map(last.value), at: last.at } } : failure

const awaitWithTimeout = <T>(answer: Promise<T>, timeoutMs: number): Promise<T | undefined> =>
  Number.isFinite(timeoutMs) ? Promise.race([answer, pause(timeoutMs, undefined, { ref: false })]) : answer

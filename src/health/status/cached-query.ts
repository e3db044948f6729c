// Repeatable queries that don't block on a slow answer, and cache the last answer with its time.

import { setTimeout as pause } from 'node:timers/promises'
import { errorMessage } from '../../base/errors.ts'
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
} from '../../clients/ssh/errors.ts'
import { EmptyMasterError, OtherClusterIdError } from '../../cluster/context/dcos-kind.ts'
import { provesServiceDown } from '../../cluster/discovery/outage.ts'
import {
  AwaitingQuorumError,
  ZookeeperDownError,
  ZookeeperUnaskableError,
} from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { ZookeeperHangsUpError } from '../../cluster/discovery/zookeeper/zookeeper-socket.ts'
import { UnidentifiedMachineError, WrongMachineError } from '../../cluster/host/wrong-machine.ts'
import { StoreError } from '../../store/store.ts'
import type { QueryFailure, QueryResult } from './cluster-status.ts'

/**
 * Asks for one fact. It never rejects, so queries can be started before any is awaited.
 * @param factName identifies the fact from one round to the next; no other fact may have it
 * @param maxAgeMs how long its answer is reused before it is asked again
 */
export type Query = <T>(factName: string, fetchFact: () => Promise<T>, maxAgeMs?: number) => Promise<QueryResult<T>>

/** The cache time for queries that run scripts as root or open a ZooKeeper session. */
export const shortMaxAgeMs = 15_000
/** The cache time for queries that read the store or log in to agents. */
export const longMaxAgeMs = 60_000

interface CachedFact<T> {
  lastSuccess?: { readonly value: T; readonly at: Date }
  failure?: QueryFailure<T> | undefined
  inFlight?: Promise<QueryResult<T>> | undefined
}

export class QueryCache {
  readonly #factByName = new Map<string, CachedFact<unknown>>()

  /** @param timeoutMs how long the round waits for an answer. A later round picks up one that arrives late. */
  startRound(now: Date, timeoutMs = Number.POSITIVE_INFINITY): Query {
    return async <T>(factName: string, fetchFact: () => Promise<T>, maxAgeMs = 0): Promise<QueryResult<T>> => {
      const fact = this.#getFact<T>(factName)
      const ageMs = fact.lastSuccess ? now.getTime() - fact.lastSuccess.at.getTime() : Number.POSITIVE_INFINITY
      if (fact.lastSuccess && !fact.failure && ageMs < maxAgeMs) return { value: fact.lastSuccess.value }
      fact.inFlight ??= refresh(fact, fetchFact, now)
      const response = await awaitWithTimeout(fact.inFlight, timeoutMs)
      if (response && 'value' in response) return response
      const { lastSuccess, failure } = fact
      // The query is still running, so keep using the cached value for a while: a store that always takes ten seconds is
      // not a failure.
      if (!response && lastSuccess && !failure && ageMs < maxAgeMs + 3 * timeoutMs) return { value: lastSuccess.value }
      return { ...(response ?? failure ?? pending), ...(lastSuccess && { last: lastSuccess }) }
    }
  }

  /** Asks nothing, and returns the answer that has arrived. */
  readonly peek: Query = async <T>(factName: string): Promise<QueryResult<T>> => {
    const { lastSuccess, failure } = this.#getFact<T>(factName)
    return failure ?? (lastSuccess ? { value: lastSuccess.value } : pending)
  }

  #getFact<T>(factName: string): CachedFact<T> {
    return this.#factByName.getOrInsertComputed(factName, () => ({})) as CachedFact<T>
  }
}

async function refresh<T>(cachedFact: CachedFact<T>, fetchFact: () => Promise<T>, now: Date): Promise<QueryResult<T>> {
  const queryResult = await captureQueryResultOrError(fetchFact)
  cachedFact.inFlight = undefined
  cachedFact.failure = 'trouble' in queryResult ? queryResult : undefined
  if ('value' in queryResult) cachedFact.lastSuccess = { value: queryResult.value, at: now }
  return queryResult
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

export async function captureQueryResultOrError<T>(
  fetchFact: () => Promise<T>,
): Promise<{ readonly value: T } | QueryFailure<never>> {
  try {
    return { value: await fetchFact() }
  } catch (error) {
    const isAwaitingQuorum = error instanceof AwaitingQuorumError
    return {
      trouble: errorMessage(error),
      ...(provesServiceDown(error) && { isDown: true }),
      ...(error instanceof StoreError && error.suggestion !== undefined && { suggestion: error.suggestion }),
      ...((error instanceof ZookeeperUnaskableError || error instanceof ZookeeperHangsUpError) &&
        error.next[0] !== undefined && { suggestion: error.next[0] }),
      ...(error instanceof ZookeeperHangsUpError && { hangsUp: true }),
      ...(isAwaitingQuorum && { lacksQuorum: isAwaitingQuorum }),
      ...((error instanceof NodeTimeoutError || (error instanceof ZookeeperDownError && !isAwaitingQuorum)) && {
        isSilent: true,
      }),
      ...(error instanceof NodeError && loginErrors.some(kind => error instanceof kind) && { noLogin: error.next }),
      ...((error instanceof WrongMachineError || error instanceof UnidentifiedMachineError) && { noLogin: error.next }),
      ...(replacedMachineErrors.some(errorClass => error instanceof errorClass) && { isReplaced: true }),
    }
  }
}

export const mapQueryResult = <T, S>(queryResult: QueryResult<T>, mapValue: (value: T) => S): QueryResult<S> =>
  'value' in queryResult ? { value: mapValue(queryResult.value) } : mapQueryFailure(queryResult, mapValue)

const mapQueryFailure = <T, S>({ last, ...failure }: QueryFailure<T>, map: (value: T) => S): QueryFailure<S> =>
  last ? { ...failure, last: { value: map(last.value), at: last.at } } : failure

const awaitWithTimeout = <T>(promise: Promise<T>, timeoutMs: number): Promise<T | undefined> =>
  Number.isFinite(timeoutMs) ? Promise.race([promise, pause(timeoutMs, undefined, { ref: false })]) : promise

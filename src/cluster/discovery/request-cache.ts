// Shares one response of a node among callers that ask at about the same time, or within one survey.
import { OperationError } from '../../base/errors.ts'
import { withTimeLimit } from '../../base/time-limit.ts'
import type { HttpService } from '../../clients/http/service.ts'
import type { NodeName } from '../../plan/types.ts'
import { type ContextCache, type ContextWithCache, oncePerContext } from '../context/cache.ts'
import { type ClusterContext, createNodeServiceHttpClient, type NodeQueryContext } from '../context/cluster-context.ts'

interface CachedRequest<T> {
  askedAt: number
  readonly answer: Promise<T>
  answeredAt?: number
}

const getCachePolicy = oncePerContext(() => ({
  invalidatedAt: Number.NEGATIVE_INFINITY,
  /** The key is undefined for a change that is not about one node. */
  changedAt: new Map<NodeName | undefined, number>(),
  reusesLonger: false,
}))

/** Discards the answers to all earlier requests. Called after a step has changed the cluster, or that node. */
export function invalidateRequestCache(ctx: ContextWithCache, node?: NodeName): void {
  const policy = getCachePolicy(ctx)
  policy.invalidatedAt = performance.now()
  policy.changedAt.set(node, policy.invalidatedAt)
}

/** Whether no step has ended since then, by `performance.now()`. With a node, the steps of other nodes don't count. */
export function isAfterLastStep(ctx: ContextWithCache, askedAt: number, node?: NodeName): boolean {
  const { invalidatedAt, changedAt } = getCachePolicy(ctx)
  const times = node === undefined ? [invalidatedAt] : [changedAt.get(node), changedAt.get(undefined)]
  return times.every((time = Number.NEGATIVE_INFINITY) => askedAt > time)
}

/**
 * Lets the read-only commands `check` and `status` reuse more answers: an answer's age counts from its arrival, not
 * from before the login, and a node's status from the login is not fetched again. Never call this on the context of a
 * run.
 */
export function enableLongerResponseCaching(ctx: ContextWithCache): void {
  getCachePolicy(ctx).reusesLonger = true
}

export const isLongerResponseCachingEnabled = (ctx: ContextWithCache): boolean => getCachePolicy(ctx).reusesLonger

/**
 * Returns a context whose users get one answer of each node to the same question. It is for planning: give it to no
 * gate and no run. Clear the survey before asking again.
 */
export const withSurvey = (ctx: ClusterContext, survey: ContextCache = new Map()) => ({ ...ctx, survey })

/** A failure is not kept, and neither is an answer for longer than `maxSharedAgeMs`. */
export function shareInSurvey<C extends NodeQueryContext, T>(queryNode: (ctx: C, node: NodeName) => Promise<T>) {
  const share = createSharedAnswers<T>()
  return (ctx: C, node: NodeName): Promise<T> =>
    ctx.survey ? share({ cache: ctx.survey }, node, maxSharedAgeMs, () => queryNode(ctx, node)) : queryNode(ctx, node)
}

/** Caches the answers of a service on the masters. */
export const createCachedRequest = <T>(
  queryService: (httpClient: HttpService) => Promise<T>,
  maxAgeMs: number,
  serviceName: 'mesos' | 'marathon' = 'mesos',
) =>
  shareInSurvey(
    createNodeCache((ctx, node) => queryService(createNodeServiceHttpClient(ctx, node, serviceName)), maxAgeMs),
  )

/**
 * Wraps `queryNode` in a per-node cache. A request in flight is shared too, so that slow ones don't pile up on the master.
 * If a step has outdated it, the next one waits for it, up to `maxAgeMs`, and serves all who ask meanwhile.
 */
export function createNodeCache<T>(queryNode: (ctx: NodeQueryContext, node: NodeName) => Promise<T>, maxAgeMs: number) {
  const getRequestsByNode = oncePerContext(() => new Map<NodeName, CachedRequest<T>>())
  return (ctx: NodeQueryContext, node: NodeName): Promise<T> => {
    const cache = getRequestsByNode(ctx)
    const last = cache.get(node)
    const nowMs = performance.now()
    const { invalidatedAt, reusesLonger } = getCachePolicy(ctx)
    if (last && last.askedAt > invalidatedAt && getCacheAgeMs(last, nowMs, reusesLonger) < maxAgeMs) return last.answer
    // A rollout asks thousands of nodes, each only for a moment.
    for (const [otherNode, { answeredAt = nowMs }] of cache) if (nowMs - answeredAt >= maxAgeMs) cache.delete(otherNode)
    const isQueued = last !== undefined && last.answeredAt === undefined
    const pendingResponse: Promise<T> = isQueued
      ? waitAtMost(maxAgeMs, last.answer).then(() => {
          cachedRequest.askedAt = performance.now()
          return queryNode(ctx, node)
        })
      : queryNode(ctx, node)
    const askedAt = isQueued ? Number.POSITIVE_INFINITY : nowMs
    const cachedRequest: CachedRequest<T> = { askedAt, answer: pendingResponse }
    cache.set(node, cachedRequest)
    const markAnswered = () => {
      cachedRequest.answeredAt = performance.now()
    }
    // Don't cache a failure, so that the next caller asks again.
    pendingResponse.then(markAnswered, () => cache.get(node) === cachedRequest && cache.delete(node))
    return pendingResponse
  }
}

/**
 * Lets `check` and `status` join a request to the same node that has not been answered yet. Only a survey keeps
 * answers. Without one, a caller that asks twice gets two samples.
 */
export function sharePendingRequest<C extends NodeQueryContext, T>(
  queryNode: (ctx: C, node: NodeName) => Promise<T>,
): (ctx: C, node: NodeName) => Promise<T> {
  const getPendingByNode = oncePerContext(() => new Map<NodeName, Promise<T>>())
  return shareInSurvey((ctx, node) => {
    if (!isLongerResponseCachingEnabled(ctx)) return queryNode(ctx, node)
    const pendingByNode = getPendingByNode(ctx)
    return pendingByNode.getOrInsertComputed(node, () => queryNode(ctx, node).finally(() => pendingByNode.delete(node)))
  })
}

/** How old an answer may be that a survey or the lanes of a rollout share. */
export const maxSharedAgeMs = 10_000

/**
 * Lets lanes share an answer that no step of theirs makes wrong. Each caller says how old it may be, counted from its
 * arrival. With 0, the cluster is asked again, and later callers get that answer.
 */
export function createSharedAnswers<T>() {
  const getAnswers = oncePerContext(() => new Map<string, Omit<CachedRequest<T>, 'askedAt'>>())
  return (ctx: ContextWithCache, key: string, maxAgeMs: number, ask: () => Promise<T>): Promise<T> => {
    const answers = getAnswers(ctx)
    const nowMs = performance.now()
    for (const [old, { answeredAt = nowMs }] of answers) if (nowMs - answeredAt >= maxSharedAgeMs) answers.delete(old)
    const last = answers.get(key)
    if (last && nowMs - (last.answeredAt ?? nowMs) < maxAgeMs) return last.answer
    const request: Omit<CachedRequest<T>, 'askedAt'> = { answer: ask() }
    answers.set(key, request)
    request.answer.then(
      () => Object.assign(request, { answeredAt: performance.now() }),
      () => answers.get(key) === request && answers.delete(key),
    )
    return request.answer
  }
}

const waitAtMost = (ms: number, answer: Promise<unknown>): Promise<unknown> =>
  withTimeLimit(ms, answer, () => new OperationError('no answer')).catch(() => undefined)

const getCacheAgeMs = ({ askedAt, answeredAt }: CachedRequest<unknown>, nowMs: number, sinceAnswer: boolean): number =>
  answeredAt === undefined ? Number.NEGATIVE_INFINITY : nowMs - (sinceAnswer ? answeredAt : askedAt)

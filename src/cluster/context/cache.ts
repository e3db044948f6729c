// What a command remembers about the cluster for as long as it is open.

/** Derived contexts share it. One that reaches the nodes in another way gets an empty one. */
export type ContextCache = Map<symbol, unknown>

export interface ContextWithCache {
  readonly cache: ContextCache
}

/** Returns a function that calls `create` once for each opened cluster, and from then on returns the same value. */
export function oncePerContext<T, C extends ContextWithCache = ContextWithCache>(create: (ctx: C) => T): (ctx: C) => T {
  const cacheKey = Symbol()
  return ctx => ctx.cache.getOrInsertComputed(cacheKey, () => create(ctx)) as T
}

/** Like `getOrInsertComputed`, but forgets a failure, so that the next caller tries again. */
export function getOrFetch<K, V>(cache: Map<K, Promise<V>>, key: K, fetchValue: () => Promise<V>): Promise<V> {
  return cache.getOrInsertComputed(key, () => {
    const fetchPromise = fetchValue()
    fetchPromise.catch(() => cache.delete(key))
    return fetchPromise
  })
}

// What a command remembers about the cluster for as long as it is open.

/** Derived contexts share it. One that reaches the nodes in another way gets an empty one. */
export type ContextCache = Map<symbol, unknown>

export interface ContextWithCache {
  readonly cache: ContextCache
}

/** Returns the value of `key`, and creates it if there is none. */
export function getOrCreate<K, V>(cache: Map<K, V>, key: K, createValue: () => V): V {
  if (!cache.has(key)) cache.set(key, createValue())
  return cache.get(key) as V
}

/** Returns a function that calls `create` once for each opened cluster, and from then on returns the same value. */
export function oncePerContext<T, C extends ContextWithCache = ContextWithCache>(create: (ctx: C) => T): (ctx: C) => T {
  const cacheKey = Symbol()
  return ctx => getOrCreate(ctx.cache, cacheKey, () => create(ctx)) as T
}

/** Like `getOrCreate`, but forgets a failure, so that the next caller tries again. */
export function getOrFetch<K, V>(cache: Map<K, Promise<V>>, key: K, fetchValue: () => Promise<V>): Promise<V> {
  return getOrCreate(cache, key, () => {
    const fetchPromise = fetchValue()
    fetchPromise.catch(() => cache.delete(key))
    return fetchPromise
  })
}

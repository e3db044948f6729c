// Distinguishes store failures from other failures, so that another store can be used instead.
import { isObjectNotFoundError, type Store, StoreError } from '../../store/store.ts'
import type { ClusterContext } from './cluster-context.ts'

export async function probeStore(ctx: ClusterContext): Promise<StoreError | undefined> {
  try {
    await (await ctx.store()).check()
    return undefined
  } catch (error) {
    if (error instanceof StoreError) return error
    throw error
  }
}

/**
 * Wraps the store to capture its errors, because a run's result has only their text. `failure` returns the first error
 * since the store last passed its check.
 */
export function trackStoreErrors(ctx: ClusterContext): {
  readonly trackedCtx: ClusterContext
  failure(): StoreError | undefined
} {
  let firstError: StoreError | undefined
  const note = (error: unknown): never => {
    if (error instanceof StoreError && !isObjectNotFoundError(error)) firstError ??= error
    throw error
  }
  async function* noting<T>(items: AsyncIterable<T>): AsyncGenerator<T> {
    try {
      yield* items
    } catch (error) {
      note(error)
    }
  }
  const watchStore = (store: Store): Store => ({
    ...store,
    put: (key, body) => store.put(key, body).catch(note),
    createExclusive: (key, bytes) => store.createExclusive(key, bytes).catch(note),
    get: (key, range) => store.get(key, range).then(noting, note),
    list: prefix => noting(store.list(prefix)),
    delete: keys => store.delete(keys).catch(note),
    async check() {
      const weaknesses = await store.check().catch(note)
      firstError = undefined
      return weaknesses
    },
  })
  return { trackedCtx: { ...ctx, store: () => ctx.store().then(watchStore, note) }, failure: () => firstError }
}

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
  const noteAndThrow = (error: unknown): never => {
    if (error instanceof StoreError && !isObjectNotFoundError(error)) firstError ??= error
    throw error
  }
  async function* noting<T>(storeStream: AsyncIterable<T>): AsyncGenerator<T> {
    try {
      yield* storeStream
    } catch (error) {
      noteAndThrow(error)
    }
  }
  const trackStore = (store: Store): Store => ({
    ...store,
    put: (objectKey, objectBody) => store.put(objectKey, objectBody).catch(noteAndThrow),
    createExclusive: (objectKey, objectBytes) => store.createExclusive(objectKey, objectBytes).catch(noteAndThrow),
    get: (objectKey, byteRange) => store.get(objectKey, byteRange).then(noting, noteAndThrow),
    list: keyPrefix => noting(store.list(keyPrefix)),
    delete: objectKeys => store.delete(objectKeys).catch(noteAndThrow),
    async check() {
      const missingGuarantees = await store.check().catch(noteAndThrow)
      firstError = undefined
      return missingGuarantees
    },
  })
  return { trackedCtx: { ...ctx, store: () => ctx.store().then(trackStore, noteAndThrow) }, failure: () => firstError }
}

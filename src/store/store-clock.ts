// Asks a store for the time, by writing a small object.
import { randomBytes } from 'node:crypto'
import { bytesToStream } from './bytes.ts'
import { type Store, StoreError } from './store.ts'

/**
 * Returns the store's time, or undefined if the store fails or is read-only. A local directory reports this host's
 * time.
 */
export async function readStoreClock(store: Store): Promise<Date | undefined> {
  const probeStoreKey = `dcosctl-check-${randomBytes(6).toString('hex')}`
  try {
    await store.put(probeStoreKey, bytesToStream(Buffer.from('clock\n')))
    const [probeObject] = await Array.fromAsync(store.list(probeStoreKey)).finally(() => store.delete([probeStoreKey]))
    return probeObject?.modifiedAt
  } catch (error) {
    if (error instanceof StoreError) return undefined
    throw error
  }
}

// Checks that the store can write, read and remove an object.
import { because } from '../../base/errors.ts'
import { StoreError } from '../../store/store.ts'
import type { Ask } from './checker.ts'

export const storeWritable: Ask<'store-writable'> = async (_check, world) => {
  const store = await world.store()
  const wanted = 'a writable store'
  try {
    const weaker = await store.check()
    return { well: true, saw: ['wrote, read and deleted a test object', ...weaker].join('; '), wanted }
  } catch (error) {
    const verdict = { well: false, saw: because(error), wanted }
    return error instanceof StoreError && error.remedy !== undefined ? { ...verdict, remedy: error.remedy } : verdict
  }
}

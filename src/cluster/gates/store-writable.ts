// Checks that the store can write, read and remove an object.
import { errorMessage } from '../../base/errors.ts'
import { StoreError } from '../../store/store.ts'
import type { GateCheck } from './checker.ts'

export const storeWritableCheck: GateCheck<'store-writable'> = async (_check, ctx) => {
  const store = await ctx.store()
  const wanted = 'a writable store'
  try {
    const weaker = await store.check()
    return { well: true, saw: ['wrote, read and deleted a test object', ...weaker].join('; '), wanted }
  } catch (error) {
    const verdict = { well: false, saw: errorMessage(error), wanted }
    return error instanceof StoreError && error.remedy !== undefined ? { ...verdict, remedy: error.remedy } : verdict
  }
}

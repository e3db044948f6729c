// Logs every request to a directory store in the debug log.
import { basename } from 'node:path'
import { type DebugLogOperation, formatErrorForLog, logOperation, runAndLogOperation } from '../base/debug-log.ts'
import type { Store } from './store.ts'

export function withStoreDebugLog(store: Store): Store {
  const request = (purpose: string): DebugLogOperation => ({ kind: 'store', node: basename(store.where), purpose })

  async function* listing<T>(purpose: string, items: AsyncIterable<T>): AsyncGenerator<T> {
    const startedAt = performance.now()
    let count = 0
    let failure: string | undefined
    try {
      for await (const item of items) {
        count += 1
        yield item
      }
    } catch (error) {
      failure = formatErrorForLog(error)
      throw error
    } finally {
      logOperation(request(purpose), startedAt, failure ?? `${count} found`)
    }
  }

  return {
    ...store,
    put: (key, body) =>
      runAndLogOperation(
        request(`write ${key}`),
        () => store.put(key, body),
        ({ bytes }) => `${bytes} bytes`,
      ),
    get: (key, range) => runAndLogOperation(request(`open ${key}`), () => store.get(key, range)),
    list: prefix => listing(`list ${prefix}`, store.list(prefix)),
    delete: keys =>
      runAndLogOperation(request(`delete ${keys.length === 1 ? keys[0] : `${keys.length} files`}`), () =>
        store.delete(keys),
      ),
    createExclusive: (key, bytes) =>
      runAndLogOperation(request(`create ${key}`), () => store.createExclusive(key, bytes), String),
    unfinished: prefix => listing(`list unfinished ${prefix}`, store.unfinished(prefix)),
    check: () => runAndLogOperation(request('test'), () => store.check()),
  }
}

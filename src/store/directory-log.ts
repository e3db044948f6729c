// Logs every request to a directory store in the debug log.
import { basename } from 'node:path'
import { type DebugLogOperation, formatErrorForLog, logOperation, runAndLogOperation } from '../base/debug-log.ts'
import type { Store } from './store.ts'

export function withStoreDebugLog(store: Store): Store {
  const toOperation = (purpose: string): DebugLogOperation => ({ kind: 'store', node: basename(store.where), purpose })

  async function* listing<T>(purpose: string, listedItems: AsyncIterable<T>): AsyncGenerator<T> {
    const listStartMs = performance.now()
    let itemCount = 0
    let errorText: string | undefined
    try {
      for await (const listedItem of listedItems) {
        itemCount += 1
        yield listedItem
      }
    } catch (error) {
      errorText = formatErrorForLog(error)
      throw error
    } finally {
      logOperation(toOperation(purpose), listStartMs, errorText ?? `${itemCount} found`)
    }
  }

  return {
    ...store,
    put: (key, body) =>
      runAndLogOperation(
        toOperation(`write ${key}`),
        () => store.put(key, body),
        ({ bytes }) => `${bytes} bytes`,
      ),
    get: (key, range) => runAndLogOperation(toOperation(`open ${key}`), () => store.get(key, range)),
    list: prefix => listing(`list ${prefix}`, store.list(prefix)),
    delete: keys =>
      runAndLogOperation(toOperation(`delete ${keys.length === 1 ? keys[0] : `${keys.length} files`}`), () =>
        store.delete(keys),
      ),
    createExclusive: (key, bytes) =>
      runAndLogOperation(toOperation(`create ${key}`), () => store.createExclusive(key, bytes), String),
    unfinished: prefix => listing(`list unfinished ${prefix}`, store.unfinished(prefix)),
    check: () => runAndLogOperation(toOperation('test'), () => store.check()),
  }
}

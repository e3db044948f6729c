// A simulated store in memory, with a clock of its own. Its bytes can be read and changed behind its back.
import { createHash } from 'node:crypto'
import { assertValidStoreKey, type Store, StoreError } from '../../../src/store/store.ts'

export type MemoryStore = ReturnType<typeof memoryStore>

export function memoryStore(where: string) {
  const objects = new Map<string, { bytes: Buffer; modified: Date }>()
  const state = { isDown: false, offMs: 0, unreadable: new Set<string>(), archived: new Set<string>() }
  const reach = (...keys: readonly string[]) => {
    for (const key of keys) assertValidStoreKey(where, key)
    if (own.isDown) throw new StoreError('unreachable', where, 'it does not answer')
  }
  const write = (key: string, bytes: Buffer, modified = new Date(Date.now() + own.offMs)): void =>
    void objects.set(key, { bytes, modified })
  const store: Store = {
    where,
    async put(key, body) {
      reach(key)
      const bytes = Buffer.concat(await Array.fromAsync(body))
      write(key, bytes)
      return { bytes: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex') }
    },
    async get(key, range) {
      reach(key)
      const found = objects.get(key)
      if (!found) throw new StoreError('not-found', where, `there is no ${key}`)
      if (own.unreadable.has(key)) throw new StoreError('denied', where, `${key} may not be read`)
      if (own.archived.has(key)) throw new StoreError('archived', where, `${key} is archived`)
      return (async function* () {
        yield found.bytes.subarray(range?.from, range?.to)
      })()
    },
    async *list(prefix) {
      reach()
      const listed = [...objects]
        .filter(([key]) => key.startsWith(prefix))
        .sort(([a], [b]) => Buffer.compare(Buffer.from(a), Buffer.from(b)))
      for (const [key, { bytes, modified }] of listed)
        yield { key, bytes: bytes.length, modifiedAt: modified, ...(own.archived.has(key) && { isInArchive: true }) }
    },
    async delete(keys) {
      reach(...keys)
      for (const key of keys) objects.delete(key)
    },
    async createExclusive(key, bytes) {
      reach(key)
      if (objects.has(key)) return 'exists'
      write(key, Buffer.from(bytes))
      return 'created'
    },
    keptUntil: async () => undefined,
    staysAfterRemoval: async () => undefined,
    async *unfinished() {},
    check: async () => [],
  }
  const change = (key: string, how: (bytes: Buffer) => Buffer): void => {
    const found = objects.get(key)
    if (found) found.bytes = how(found.bytes)
  }
  const own = {
    ...store,
    ...state,
    objects,
    write,
    cut: (key: string): void => change(key, bytes => bytes.subarray(0, bytes.length >> 1)),
    flip: (key: string): void =>
      change(key, bytes => Buffer.from(bytes.map((byte, at) => (at === 0 ? byte + 1 : byte)))),
    touch: (key: string, modified: Date): void => write(key, objects.get(key)?.bytes ?? Buffer.alloc(0), modified),
  }
  return own
}

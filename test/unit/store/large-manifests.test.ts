// Whoever can write to the store can put any number of large manifests there. A list of the backups must not run out of memory.
import { expect, test } from 'vitest'
import type { Store } from '../../../src/store/store.ts'
import { listBackups } from './list-backups.ts'
import { cluster, freshStore, writeSample } from './sample-backup.ts'

const MiB = 1024 * 1024

/** The store with so many more manifests of this size, each as long as somebody reads it; `given` counts the bytes. */
function withManifests(store: Store, count: number, size: number) {
  const seen = { given: 0 }
  const forged = Array.from({ length: count }, (_, n) => {
    const id = n.toString(16).padStart(4, '0')
    return { key: `${cluster.name}/2026-12-01T020000Z-${id}/manifest.json`, bytes: size, modifiedAt: new Date(0) }
  })
  async function* body() {
    for (let left = size; left > 0; left -= MiB) {
      seen.given += Math.min(left, MiB)
      yield Buffer.alloc(Math.min(left, MiB), ' ')
    }
  }
  const full: Store = {
    ...store,
    async *list(prefix) {
      yield* store.list(prefix)
      yield* forged
    },
    get: (key, range) => (forged.some(one => one.key === key) ? Promise.resolve(body()) : store.get(key, range)),
  }
  return { full, seen }
}

test('manifests of 64 MiB are given up after the first MiB, and the real backup is listed', async () => {
  const store = freshStore()
  const { manifest } = await writeSample(store)
  const { full, seen } = withManifests(store, 20, 64 * MiB)

  const { whole, damaged } = await listBackups(full, cluster)

  expect(whole).toEqual([manifest])
  expect(damaged).toHaveLength(20)
  expect(seen.given / MiB).toBeLessThanOrEqual(20 * 2)
})

test('hundreds of manifests of 1 MiB are not all held at once, and crowd no real backup out', async () => {
  const store = freshStore()
  const { manifest } = await writeSample(store)
  const { full, seen } = withManifests(store, 300, MiB)

  const { whole, damaged } = await listBackups(full, cluster)

  expect(whole).toEqual([manifest])
  expect(damaged.at(-1)?.why).toBe('its manifest is too large to be read beside the others')
  expect(seen.given / MiB).toBeLessThanOrEqual(128)
})

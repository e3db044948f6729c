// The backup that a command is about, by its name or as the newest one.
import { expect, test } from 'vitest'
import { loadBackupManifest, resolveBackupName } from '../../../src/backup/read/find-backup.ts'
import type { Store } from '../../../src/store/store.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { cluster, freshStore, writeSample } from '../store/sample-backup.ts'

const [older, newer] = ['2026-11-20T020000Z-7f3a', '2026-11-21T020000Z-0c21']
const worldOf = (store: Store) => fakeContext({ store, file: { cluster } }).ctx

test.each([
  [undefined, newer],
  ['latest', newer],
  [older, older],
])('%s is %s', async (named, wanted) => {
  const store = freshStore()
  for (const backup of [newer, older]) await writeSample(store, { backup })

  expect(await resolveBackupName(worldOf(store), named)).toBe(wanted)
  expect((await loadBackupManifest(worldOf(store), named)).backup).toBe(wanted)
})

test('one of another cluster with the same name is refused', async () => {
  const store = freshStore()
  await writeSample(store, { backup: older })
  const { ctx } = fakeContext({ store, file: { cluster: { ...cluster, id: 'bb22cc33-0000-4000-8000-00000000cafe' } } })

  await expect(loadBackupManifest(ctx, older)).rejects.toThrow('was taken from another cluster')
})

test('there is no latest one in an empty store', async () => {
  await expect(resolveBackupName(worldOf(freshStore()), 'latest')).rejects.toMatchObject({
    code: 'CHECK_FAILED',
    next: ['take a backup:  dcosctl backup'],
  })
})

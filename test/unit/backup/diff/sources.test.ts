// Which backup a side of a comparison is read from.
import { expect, test } from 'vitest'
import { backupSource } from '../../../../src/backup/diff/sources.ts'
import { fakeWorld } from '../../../utils/fake-world.ts'
import { backup, cluster, freshStore, writeSample } from '../../store/sample-backup.ts'

test('the latest backup is read by its own name', async () => {
  const store = freshStore()
  await writeSample(store)
  const { world } = fakeWorld({ store, file: { cluster } })

  expect(await backupSource(world, store, 'latest', undefined)).toMatchObject({ name: backup })
})

// Which backup a side of a comparison is read from.
import { expect, test } from 'vitest'
import { openBackupDiffSource } from '../../../../src/backup/diff/open-diff-source.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { backup, cluster, freshStore, writeSample } from '../../store/sample-backup.ts'

test('the latest backup is read by its own name', async () => {
  const store = freshStore()
  await writeSample(store)
  const { ctx } = fakeContext({ store, file: { cluster } })

  expect(await openBackupDiffSource(ctx, store, 'latest', undefined)).toMatchObject({ name: backup })
})

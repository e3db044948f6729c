// A directory store on an SMB share under a kernel that can't sync its folders.
import { type FileHandle, open } from 'node:fs/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { deleteBackup } from '../../../src/store/backup-folder.ts'
import { keys } from './conformance.ts'
import { backup, cluster, freshStore, writeSample } from './sample-backup.ts'

async function syncOfFoldersFails(code: string): Promise<void> {
  const any = await open(import.meta.filename)
  await any.close()
  const spy = vi.spyOn(Object.getPrototypeOf(any), 'sync').mockImplementation(async function (this: FileHandle) {
    if ((await this.stat()).isDirectory()) throw Object.assign(new Error(code), { code })
  })
  onTestFinished(() => spy.mockRestore())
}

test('backups are written and deleted where folders answer EINVAL', async () => {
  await syncOfFoldersFails('EINVAL')
  const store = freshStore()

  await writeSample(store)
  expect(await keys(store, '')).toHaveLength(6)
  await deleteBackup(store, cluster, backup)
  expect(await keys(store, '')).toEqual([])
})

test('a disk that fails is still an error', async () => {
  await syncOfFoldersFails('EIO')

  await expect(writeSample(freshStore())).rejects.toMatchObject({ name: 'StoreError' })
})

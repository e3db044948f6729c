// The directory store: the port's promises, and what only a file system can do.
// @module-tag slow
import { execFileSync } from 'node:child_process'
import { chmod, lchown, mkdir, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { bytesToStream, readStreamToBuffer } from '../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { keepsThePromisesOfAStore, keys } from './conformance.ts'

const scratch = await mkdtemp(join(tmpdir(), 'dcosctl-store-'))
let count = 0
const freshFolder = async () => {
  const path = join(scratch, String(++count))
  await mkdir(path)
  return path
}
afterAll(() => rm(scratch, { recursive: true, force: true }))

keepsThePromisesOfAStore('a directory', async () => ({ kind: 'directory', path: await freshFolder() }))

test('files are 0600 and folders 0700', async () => {
  const root = await freshFolder()

  await createDirectoryStore(root).put('a/b/c', bytesToStream(Buffer.from('secret')))
  await createDirectoryStore(root).createExclusive('a/lock', Buffer.from('me'))

  expect((await stat(join(root, 'a'))).mode & 0o777).toBe(0o700)
  expect((await stat(join(root, 'a/b'))).mode & 0o777).toBe(0o700)
  expect((await stat(join(root, 'a/b/c'))).mode & 0o777).toBe(0o600)
  expect((await stat(join(root, 'a/lock'))).mode & 0o777).toBe(0o600)
})

test('an object is a plain file at its key', async () => {
  const root = await freshFolder()

  await createDirectoryStore(root).put('cluster/backup/x.zst', bytesToStream(Buffer.from('bytes')))

  expect(await readFile(join(root, 'cluster/backup/x.zst'), 'utf8')).toBe('bytes')
})

test('removing the last object of a folder removes the folder, but never the store', async () => {
  const root = await freshFolder()
  const store = createDirectoryStore(root)
  await store.put('cluster/backup/x', bytesToStream(Buffer.from('x')))

  await store.delete(['cluster/backup/x'])

  expect(await readdir(root)).toEqual([])
})

test('a folder that is not there, such as a share that is not mounted, is not taken for an empty store', async () => {
  const store = createDirectoryStore(join(await freshFolder(), 'not-mounted'))

  await expect(store.check()).rejects.toMatchObject({
    kind: 'no-such-place',
    suggestion: expect.stringContaining('mount'),
  })
  await expect(store.put('x', bytesToStream(Buffer.from('x')))).rejects.toMatchObject({ kind: 'no-such-place' })
  await expect(keys(store, '')).rejects.toMatchObject({ kind: 'no-such-place' })
})

test('a file where the directory should be is said so', async () => {
  const path = join(await freshFolder(), 'file')
  await writeFile(path, '')

  await expect(createDirectoryStore(path).check()).rejects.toThrow(/is not a directory/)
})

test('a file in the way of a folder is an error and stays', async () => {
  const root = await freshFolder()
  const store = createDirectoryStore(root)
  await store.put('a', bytesToStream(Buffer.from('in the way')))

  await expect(store.put('a/b', bytesToStream(Buffer.from('x')))).rejects.toMatchObject({ kind: 'bad-key' })

  expect(await readFile(join(root, 'a'), 'utf8')).toBe('in the way')
})

test.skipIf(process.getuid?.() !== 0)(
  'nothing is removed behind a link that somebody else put in place of a folder',
  async () => {
    const [root, elsewhere] = [await freshFolder(), await freshFolder()]
    await writeFile(join(elsewhere, 'passwd'), 'root')
    await mkdir(join(root, 'orchard'))
    const link = join(root, 'orchard/backup')
    await symlink(elsewhere, link)
    await lchown(link, 65_534, 65_534)
    const remove = () => createDirectoryStore(root).delete(['orchard/backup/passwd'])

    await expect(remove()).rejects.toThrow()
    expect(await readdir(elsewhere)).toEqual(['passwd'])

    await lchown(link, 0, 0)
    await remove()
    expect(await readdir(elsewhere)).toEqual([])
  },
)

test('a symbolic link is neither listed nor followed', async () => {
  const root = await freshFolder()
  await symlink('/etc/passwd', join(root, 'link'))
  const store = createDirectoryStore(root)

  expect(await keys(store, '')).toEqual([])
  await expect(store.get('link')).rejects.toMatchObject({ kind: 'not-found' })
})

test('a named pipe in place of a file holds nobody up', async () => {
  const root = await freshFolder()
  execFileSync('sh', ['-c', 'mkfifo "$1"', 'sh', join(root, 'pipe')])

  await expect(
    createDirectoryStore(root)
      .get('pipe')
      .then(bytes => readStreamToBuffer(bytes, 10)),
  ).rejects.toThrow("can't read pipe")
})

test('a folder we may not write to is said so', async () => {
  const root = await freshFolder()
  await chmod(scratch, 0o711)
  await chmod(root, 0o555)
  const stopBeingRoot = process.getuid?.() === 0
  if (stopBeingRoot) process.seteuid?.(65534)
  onTestFinished(() => {
    if (stopBeingRoot) process.seteuid?.(0)
  })

  await expect(createDirectoryStore(root).check()).rejects.toMatchObject({ kind: 'denied' })
})

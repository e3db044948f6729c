// @module-tag slow
// An archive from a backup gives private folders and regular files in one folder, whatever it says.
import { execFileSync } from 'node:child_process'
import { lstatSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { unpackTar } from '../../../../src/backup/extract/unpack-tar.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import fc from '../../../utils/fast-check.ts'
import { scratch } from '../../../utils/scratch.ts'
import { archiveOf, type Entry, listTree } from './archive.ts'

/** The folder lies deep in a scratch folder, so that an escape stays in there, beside a file that is not the archive's. */
function setUp() {
  const top = scratch()
  const parent = join(top, 'p/q/r')
  mkdirSync(parent, { recursive: true })
  writeFileSync(join(parent, 'secret'), 'mine')
  const folder = join(parent, 'out')
  const outside = () => listTree(top).filter(line => !line.includes('p/q/r/out'))
  const unpack = async (entries: readonly Entry[], maxPaths?: number) =>
    unpackTar(bytesToStream(await archiveOf(...entries)), folder, maxPaths)
  return { parent, folder, outside, unpack }
}

test('what tar packs comes back, also a long name and a file that two links lead to', async () => {
  const [source, { folder }] = [scratch(), setUp()]
  const long = 'n'.repeat(200)
  mkdirSync(join(source, 'empty'))
  writeFileSync(join(source, long), 'text')
  for (const name of ['a', 'b']) symlinkSync(long, join(source, name))

  const result = await unpackTar(bytesToStream(execFileSync('tar', ['-chf', '-', '-C', source, '.'])), folder)

  expect(result).toMatchObject({ files: 3, skipped: [] })
  expect(listTree(folder)).toEqual(['600 a', '600 b', '700 empty', `600 ${long}`])
  for (const name of ['a', 'b', long]) expect(readFileSync(join(folder, name), 'utf8')).toBe('text')
})

test('programs stay executable, and no other mode is kept', async () => {
  const { folder, unpack } = setUp()

  await unpack([
    { name: './', type: 'directory', mode: 0o777 },
    { name: './bin/ip-detect', mode: 0o6755 },
    { name: './config.yaml', mode: 0o666 },
  ])

  expect(listTree(folder)).toEqual(['700 bin', '700 bin/ip-detect', '600 config.yaml'])
  expect(lstatSync(folder).mode & 0o777).toBe(0o700)
})

test.each<[string, (parent: string) => Entry[], string]>([
  ['a name with ..', () => [{ name: 'a/../../planted' }], 'would lead out'],
  ['an absolute name', parent => [{ name: `${parent}/planted` }], 'would lead out'],
  ['a hard link out of it', () => [{ name: 'a', type: 'link', linkname: '../secret' }], 'would lead out'],
  ['a hard link to nothing', () => [{ name: 'a', type: 'link', linkname: 'b' }], 'link to no file'],
  ['one name twice', () => [{ name: 'a' }, { name: './a' }], '"a" is in it twice'],
  ['a file that is a folder, too', () => [{ name: 'a' }, { name: 'a/b' }], '"a" is in it twice'],
  ['an endless name', () => [{ name: 'a/'.repeat(5000) }], '10000 characters'],
])('an archive with %s fails', async (_, entries, message) => {
  const { parent, outside, unpack } = setUp()
  const before = outside()

  await expect(unpack(entries(parent))).rejects.toThrow(message)

  expect(outside()).toEqual(before)
})

test('links, devices and pipes are named and left out, so nothing is written through them', async () => {
  const { folder, unpack } = setUp()

  const { skipped } = await unpack([
    { name: 'up', type: 'symlink', linkname: '..' },
    { name: 'up/planted' },
    { name: 'null', type: 'character-device', devmajor: 1, devminor: 3 },
    { name: 'pipe', type: 'fifo' },
  ])

  expect(skipped).toEqual(['up', 'null', 'pipe'])
  expect(listTree(folder)).toEqual(['700 up', '600 up/planted'])
})

test('the folders that a name implies count towards the limit', async () => {
  await expect(setUp().unpack([{ name: 'a/b/c/d/e/f' }], 4)).rejects.toThrow('more than 4 files and folders')
})

test('no mix of names and types changes anything outside', async () => {
  const path = fc
    .array(fc.constantFrom('a', 'b', '.', '..', 'secret'), { minLength: 1, maxLength: 3 })
    .map(parts => parts.join('/'))
  const type = fc.constantFrom('file', 'directory', 'symlink', 'link')
  await fc.assert(
    fc.property(fc.array(fc.record({ name: path, type, linkname: path }), { maxLength: 5 }), async entries => {
      const { parent, folder, outside, unpack } = setUp()
      const before = outside()

      await unpack(entries).catch(() => undefined)

      expect(outside()).toEqual(before)
      expect(lstatSync(join(parent, 'secret'))).toMatchObject({ nlink: 1, size: 4 })
      expect(readdirSync(folder, { recursive: true, withFileTypes: true }).filter(one => one.isSymbolicLink())).toEqual(
        [],
      )
    }),
    { numRuns: 60 },
  )
})

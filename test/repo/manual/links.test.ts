// No link in the repository is dead, and each page that the program names exists.
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { anchorsOf, type Link, linksOf, listFiles, manualFolder, page, pages, root } from './pages.ts'

const folders = ['bin', 'commands', 'runbooks', 'src']
const documents = [
  ...readdirSync(root).filter(name => name.endsWith('.md')),
  ...[...folders, 'test'].flatMap(folder => listFiles(folder, '.md')),
]
const manual = pages.filter(({ path }) => path.startsWith(manualFolder))
const source = [...[...folders, 'test/lab'].flatMap(folder => listFiles(folder, '.ts')), 'bin/archive-readme.txt']
  .map(path => page(path).text)
  .join('\n')

const isDead = ({ path, anchor }: Link): boolean =>
  !existsSync(join(root, path)) || (anchor !== undefined && !anchorsOf(page(path)).includes(anchor))

test.each(documents)('the links of %s lead somewhere', path => {
  expect(linksOf(page(path)).filter(isDead)).toEqual([])
})

test('the manual links only to files that are installed with it', () => {
  const outside = manual
    .flatMap(linksOf)
    .filter(({ path }) => !path.startsWith(manualFolder) && path !== 'CHANGELOG.md')
  expect(outside).toEqual([])
})

test('each page that the program names by its path exists', () => {
  const named = source.match(/runbooks\/[\w/-]+\.md/g) ?? []
  expect(named).not.toEqual([])
  expect(named.filter(path => !manual.some(each => each.path === path))).toEqual([])
})

test('each heading that the program names exists', () => {
  const named = [...source.matchAll(/"([^"\n]+)" in (?:the manual|(runbooks\/[\w/-]+\.md))/g)]
  const missing = named.filter(([, heading, path]) =>
    path ? !page(path).text.includes(`# ${heading}\n`) : !manual.some(({ text }) => text.startsWith(`# ${heading}`)),
  )
  expect(named).not.toEqual([])
  expect(missing.map(([words]) => words)).toEqual([])
})

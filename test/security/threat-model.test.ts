// The threat model names the test that holds each line.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { mutations } from '../repo/mutation/mutations.ts'

const root = join(import.meta.dirname, '../..')
const page = readFileSync(join(import.meta.dirname, 'README.md'), 'utf8')
const named = new Set([...page.matchAll(/`(test\/[^`]+)`/g)].flatMap(([, path]) => path ?? []))

test('every test that it names is there', () => {
  expect(named.size).toBeGreaterThan(3)
  expect([...named].filter(path => !existsSync(join(root, path)))).toEqual([])
})

test('every test here has its line', () => {
  const here = readdirSync(import.meta.dirname).filter(name => name.endsWith('.test.ts') && !name.startsWith('threat-'))

  expect(here.filter(name => !named.has(`test/security/${name}`))).toEqual([])
})

const lines = page.split('\n').filter(line => /^\| /.test(line) && !line.startsWith('| who |'))

test('every line has a test', () => {
  expect(lines.filter(line => !/`test\/[^`]+` \|[^|]+\|$/.test(line))).toEqual([])
})

test('every line names mutations that exist, and a test that kills one of them', () => {
  const unproven = lines.filter(line => {
    const names: readonly string[] =
      line
        .split('|')
        .at(-2)
        ?.match(/[\w/-]+/g) ?? []
    const found = mutations.filter(({ name }) => names.includes(name))
    return found.length < names.length || !found.some(({ tests }) => tests.some(path => line.includes(path)))
  })

  expect(unproven).toEqual([])
})

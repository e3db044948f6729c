// fast-check reports a broken property through a promise. A test that drops it has passed before the first case is tried.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

test('every property is awaited or returned', () => {
  const cwd = join(import.meta.dirname, '..')
  const calls = globSync('**/*.ts', { cwd }).flatMap(file =>
    Array.from(readFileSync(join(cwd, file), 'utf8').matchAll(/(\S+)\s+fc\.assert\(/g), ([, before]) => ({
      file,
      before,
    })),
  )

  expect(calls.length).toBeGreaterThan(50)
  expect(calls.filter(({ before }) => !['await', 'return', '=>'].includes(before))).toEqual([])
})
